/** Lays out JSON as text. Parsing and printing it would round large numbers, and drop repeated names. */
export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** `JSON.stringify` prints each integer beyond 2^53 of the result with its original digits. TypeScript does not know `rawJSON` yet. */
export function parseKeepingDigits(text: string): unknown {
  const json = JSON as JSON & { rawJSON(text: string): unknown };
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source?: string }) =>
    context?.source !== undefined && typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER
      ? json.rawJSON(context.source)
      : value,
  );
}

/** Deeper levels are not indented further, so that the result stays about as long as the text. */
const indentsMax = 20;

/** `json` must be valid. */
export function indented(json: string): string {
  const parts: string[] = [];
  let depth = 0;
  const line = (): string => `\n${'  '.repeat(Math.min(depth, indentsMax))}`;
  for (let at = 0; at < json.length; at += 1) {
    const char = json.charAt(at);
    if (char === '"') {
      const start = at;
      for (at += 1; json[at] !== '"';) at += json[at] === '\\' ? 2 : 1;
      parts.push(json.slice(start, at + 1));
    } else if (char === '{' || char === '[') {
      depth += 1;
      parts.push(char, line());
    } else if (char === '}' || char === ']') {
      depth -= 1;
      if (parts.at(-1)?.startsWith('\n') === true) parts.splice(-1, 1, char);
      else parts.push(line(), char);
    } else if (char === ',') parts.push(char, line());
    else if (char === ':') parts.push(': ');
    else if (char > ' ') parts.push(char);
  }
  return parts.join('');
}

export const indentedIfJson = (text: string): string => (isJson(text) ? indented(text) : text);

/** Connect's JSON begins with a long schema, which would fill a preview. */
export function withoutSchema(text: string): string {
  const at = text.startsWith('{"schema":{"type":') ? text.indexOf('},"payload":') : -1;
  return at < 0 ? text : `{… ${text.slice(at + 2)}`;
}
