/**
 * Extracts keys and headers from documents with a regular expression: its first group, or the whole match if it has no
 * groups.
 */
import { isUtf8 } from 'node:buffer';
import { messageOf } from '@ottla/base';
import { UsageError } from '../usage-error.ts';

/** Extracts a part of a document; undefined if the pattern does not match. */
export type Extract = (document: Uint8Array) => Uint8Array | undefined;

/**
 * Compiles a pattern in which `^` and `$` match at every line. An invalid pattern is a usage error that names the
 * option.
 */
export function extractor(option: string, pattern: string): Extract {
  let expression: RegExp;
  try {
    expression = new RegExp(pattern, 'mu');
  } catch (error) {
    throw new UsageError(`${option} is no regular expression: ${messageOf(error)}`);
  }
  return (document) => {
    const match = expression.exec(textOf(Buffer.from(document.buffer, document.byteOffset, document.byteLength)));
    return match === null ? undefined : bytesOf(match[1] ?? match[0]);
  };
}

/**
 * A byte that is not valid UTF-8 becomes the lone surrogate U+DC00 plus its value, which valid UTF-8 never contains.
 */
const loneByte = /([\udc80-\udcff])/u;

/** Decodes a document so that `bytesOf` returns the same bytes, even if they are not valid UTF-8. */
function textOf(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8');
  let text = '';
  let taken = 0;
  let at = 0;
  while (at < bytes.length) {
    const length = characterLength(bytes, at);
    if (length > 0) at += length;
    else {
      text += bytes.toString('utf8', taken, at) + String.fromCharCode(0xdc00 + (bytes[at] ?? 0));
      at += 1;
      taken = at;
    }
  }
  return text + bytes.toString('utf8', taken);
}

/** The length in bytes of the UTF-8 character at `at`; 0 if it is invalid. */
function characterLength(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  return at + length <= bytes.length && isUtf8(bytes.subarray(at, at + length)) ? length : 0;
}

function bytesOf(text: string): Uint8Array {
  if (!loneByte.test(text)) return Buffer.from(text, 'utf8');
  const pieces = text.split(loneByte);
  return Buffer.concat(
    pieces.map((piece, index) =>
      index % 2 === 1 ? Buffer.of(piece.charCodeAt(0) - 0xdc00) : Buffer.from(piece, 'utf8'),
    ),
  );
}

/** Splits `name=rest` of an option that may be given several times. */
export function nameAndRest(option: string, text: string): readonly [name: string, rest: string] {
  const at = text.indexOf('=');
  if (at < 0) throw new UsageError(`${option} ${text} has no "="; write it as ${option} ${text}=value`);
  if (at === 0) throw new UsageError(`${option} ${text} has no name before its "="; write it as ${option} name=value`);
  return [text.slice(0, at), text.slice(at + 1)];
}
