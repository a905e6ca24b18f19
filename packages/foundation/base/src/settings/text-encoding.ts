/** Decodes text files as the Encoding Standard does: UTF-8, unless a byte-order mark names UTF-16. Nothing is guessed. */

/** Every runtime has it, but this package is compiled without the types of any. */
declare const TextDecoder: new (encoding: string, options: { fatal: boolean }) => { decode(bytes: Uint8Array): string };

const marks = [
  { encoding: 'utf-8', bytes: [0xef, 0xbb, 0xbf] },
  { encoding: 'utf-16le', bytes: [0xff, 0xfe] },
  { encoding: 'utf-16be', bytes: [0xfe, 0xff] },
] as const;

/** The byte-order mark with which `bytes` begin, if any. */
export function byteOrderMarkOf(bytes: Uint8Array): (typeof marks)[number] | undefined {
  return marks.find((mark) => mark.bytes.every((byte, index) => bytes[index] === byte));
}

/** The text without its byte-order mark. Undefined if the bytes are no text; the caller then reports `notUtf8`. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    const text = new TextDecoder(byteOrderMarkOf(bytes)?.encoding ?? 'utf-8', { fatal: true }).decode(bytes);
    // UTF-32, and UTF-16 without a mark, can decode without an error, but with zeros between the characters.
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

/** The error message for bytes that `decodeText` refuses. `subject` names them, such as `the profile a.yaml`. */
export function notUtf8(subject: string): string {
  return `${subject} is not UTF-8 text; save it as UTF-8`;
}
