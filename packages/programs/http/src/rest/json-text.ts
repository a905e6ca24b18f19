/** JSON as the client has written it. Parsing and printing it again would round large numbers. */
import { decodeText, notUtf8, stringifyWithBigints } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';

/** Decodes UTF-8, or UTF-16 as Windows PowerShell saves files. */
export function jsonText(body: Uint8Array): string {
  const text = decodeText(body);
  if (text !== undefined) return text;
  throw new HttpError(400, `${notUtf8('the body')}, and send binary keys and values as base64`);
}

/** JSON in UTF-8. The member `encodes` exists only for the compiler. */
export type JsonBytes<Value> = Uint8Array & { readonly encodes?: Value };

/** The body of a response. As bytes, it needs no heap while it waits for its client. */
export const jsonBytes = <Value>(response: Value): JsonBytes<Value> =>
  Buffer.from(`${stringifyWithBigints(response)}\n`);

/** The texts of the members of an object by name, or of the items of an array by index. `json` must be valid. */
export function partsOf(json: string): Map<string, string> {
  const parts = new Map<string, string>();
  let [depth, start] = [0, 0];
  let name: string | undefined;
  for (let at = 0; at < json.length; at += 1) {
    const char = json[at];
    if (char === '"') at = endOfString(json, at);
    else if (char === '{' || char === '[') {
      depth += 1;
      if (depth === 1) start = at + 1;
    } else if (depth > 1) depth -= char === '}' || char === ']' ? 1 : 0;
    else if (char === ':') {
      name = JSON.parse(json.slice(start, at)) as string;
      start = at + 1;
    } else if (char === ',' || char === '}' || char === ']') {
      const part = json.slice(start, at).trim();
      if (part !== '') parts.set(name ?? String(parts.size), part);
      start = at + 1;
    }
  }
  return parts;
}

function endOfString(json: string, start: number): number {
  let at = start + 1;
  while (json[at] !== '"') at += json[at] === '\\' ? 2 : 1;
  return at;
}
