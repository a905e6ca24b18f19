/** Reads text from a range of bytes, without a view of that range. For a short key, a view and `TextDecoder` cost more than the text. */

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** The native methods behind `toString`, which spends more time on its arguments than on a short text. */
const native = Buffer.prototype as Record<
  'utf8Slice' | 'latin1Slice',
  (this: Uint8Array, start: number, end: number) => string
>;
/** Up to this length, a loop is faster than a call of native code. */
const loopedBytesMax = 12;

/** Reads UTF-8, and keeps a byte order mark. Other bytes cause a `TypeError`. */
export function readText(bytes: Uint8Array, start: number, end: number): string {
  if (end - start <= loopedBytesMax) {
    let bits = 0;
    for (let at = start; at < end; at += 1) bits |= bytes[at] as number;
    if (bits < 0x80) return readBinary(bytes, start, end);
  }
  const text = native.utf8Slice.call(bytes, start, end);
  // The replacement character stands for invalid bytes, or was written as such. Only the strict decoder tells which.
  return text.includes('\ufffd') ? decoder.decode(bytes.subarray(start, end)) : text;
}

/** Reads a binary string, which has one character for each byte. */
export function readBinary(bytes: Uint8Array, start: number, end: number): string {
  if (end - start > loopedBytesMax) return native.latin1Slice.call(bytes, start, end);
  let binary = '';
  let at = start;
  // Each `+=` copies the string, so four characters are added at a time.
  for (; at + 4 <= end; at += 4)
    binary += String.fromCharCode(
      bytes[at] as number,
      bytes[at + 1] as number,
      bytes[at + 2] as number,
      bytes[at + 3] as number,
    );
  for (; at < end; at += 1) binary += String.fromCharCode(bytes[at] as number);
  return binary;
}
