/** Decodes text files, and detects their encoding, so that an error message can name it. */

/** Every runtime has it, but this package is compiled without the types of any. */
declare const TextDecoder: new (encoding: string, options: { fatal: boolean }) => { decode(bytes: Uint8Array): string };

/** Bytes that are examined if there is no byte-order mark. */
const sampleBytes = 64;

/**
 * The text of a file as editors and shells save it: UTF-8 or UTF-16, without the byte-order mark. Undefined if the bytes are in
 * another encoding, or damaged.
 */
export function decodeText(bytes: Uint8Array): string | undefined {
  const wide = wideEncodingOf(bytes);
  if (wide === 'UTF-32') return undefined;
  const decoder = new TextDecoder(wide === undefined ? 'utf-8' : utf16VariantOf(bytes), { fatal: true });
  try {
    return decoder.decode(bytes);
  } catch {
    // The caller knows the file, and reports it.
    return undefined;
  }
}

/** For text that `wideEncodingOf` has recognised as UTF-16. */
export function utf16VariantOf(bytes: Uint8Array): 'utf-16be' | 'utf-16le' {
  return bytes[0] === 0xfe || bytes[0] === 0 ? 'utf-16be' : 'utf-16le';
}

/** The length of a UTF-8 byte-order mark (EF BB BF) at the beginning of `bytes`: 3 or 0. */
export function byteOrderMarkLength(bytes: Uint8Array): 0 | 3 {
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0;
}

/**
 * Returns the encoding if the text is UTF-16 or UTF-32. It is recognised by its byte-order mark, or by a zero in every
 * second byte.
 */
export function wideEncodingOf(bytes: Uint8Array): 'UTF-16' | 'UTF-32' | undefined {
  const [first, second, third, fourth] = bytes;
  if (first === 0 && second === 0 && third === 0xfe && fourth === 0xff) return 'UTF-32';
  if (first === 0xff && second === 0xfe) return third === 0 && fourth === 0 ? 'UTF-32' : 'UTF-16';
  if (first === 0xfe && second === 0xff) return 'UTF-16';
  const length = Math.min(bytes.length, sampleBytes) & ~1;
  if (length < 8) return undefined;
  return alternates(bytes, length, 0) || alternates(bytes, length, 1) ? 'UTF-16' : undefined;
}

/**
 * The encoding of a text file that must be UTF-8 and is not, for an error message: `UTF-16 text`. `isUtf8` is the function of
 * `node:buffer`.
 */
export function foreignEncodingOf(bytes: Uint8Array, isUtf8: (bytes: Uint8Array) => boolean): string | undefined {
  const encoding = wideEncodingOf(bytes);
  if (encoding !== undefined) return `${encoding} text`;
  return isUtf8(bytes) ? undefined : 'not UTF-8 text (it may be in Windows-1252)';
}

/** Whether the bytes at `parity` are ASCII text and all others are zero. */
function alternates(bytes: Uint8Array, length: number, parity: 0 | 1): boolean {
  for (let index = 0; index < length; index += 1) {
    const byte = bytes[index] ?? 0;
    const isText = (byte >= 0x20 && byte < 0x7f) || byte === 0x09 || byte === 0x0a || byte === 0x0d;
    if (index % 2 === parity ? !isText : byte !== 0) return false;
  }
  return true;
}
