import { wideEncodingOf } from './text-encoding.ts';

/**
 * The password in a file, as editors and shells save it: UTF-8 or UTF-16, without the byte-order mark and the line breaks
 * at its end. Undefined if the file is no such text, is empty, or has several lines.
 */
export function passwordOfFile(bytes: Uint8Array): string | undefined {
  const encoding = wideEncodingOf(bytes);
  if (encoding === 'UTF-32') return undefined;
  const text = encoding === 'UTF-16' ? ofUtf16(bytes) : ofUtf8(bytes);
  const lines = text?.replace(/^\ufeff/, '').split(/[\r\n]/) ?? [];
  const [password = '', ...rest] = lines;
  return password === '' || password.includes('\0') || rest.join('') !== '' ? undefined : password;
}

function ofUtf16(bytes: Uint8Array): string {
  const isBigEndian = bytes[0] === 0xfe || bytes[0] === 0;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let text = '';
  for (let at = 0; at + 1 < bytes.length; at += 2) text += String.fromCharCode(view.getUint16(at, !isBigEndian));
  return text;
}

function ofUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decodeURIComponent(Array.from(bytes, (byte) => `%${byte.toString(16).padStart(2, '0')}`).join(''));
  } catch {
    // The bytes are not UTF-8.
    return undefined;
  }
}
