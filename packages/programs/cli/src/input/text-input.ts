/** The encoding of text input: a byte-order mark is not part of the first record, and UTF-16 is refused. */
import { byteOrderMarkOf, notUtf8 } from '@ottla/base';
import { UsageError } from '../usage-error.ts';

/** The chunks without a UTF-8 byte-order mark. Throws a `UsageError` at any other mark. */
export async function* textInput(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  let beginning: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    if (beginning === undefined) {
      yield chunk;
      continue;
    }
    beginning = Buffer.concat([beginning, chunk]);
    if (mayBecomeMark(beginning)) continue;
    yield checked(beginning);
    beginning = undefined;
  }
  if (beginning !== undefined && beginning.length > 0) yield checked(beginning);
}

/** Whether the next chunk may continue the byte-order mark. Typed input must not wait for one. */
function mayBecomeMark(bytes: Uint8Array): boolean {
  const [first, second] = bytes;
  if (bytes.length === 0) return true;
  if (bytes.length === 1) return first === 0xef || first === 0xff || first === 0xfe;
  return bytes.length === 2 && first === 0xef && second === 0xbb;
}

function checked(bytes: Uint8Array): Uint8Array {
  const mark = byteOrderMarkOf(bytes);
  // UTF-16 without a mark has a zero beside each letter. Other bytes may be meant.
  const hasZeros = /^\0?(?:[ -~]\0){2}/.test(String.fromCharCode(...bytes.subarray(0, 5)));
  if (mark === undefined ? !hasZeros : mark.encoding === 'utf-8') return bytes.subarray(mark?.bytes.length);
  throw new UsageError(`${notUtf8('the input')}, or give --raw to send its bytes as they are. Nothing was sent`);
}
