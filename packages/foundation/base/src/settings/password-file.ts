import { decodeText } from './text-encoding.ts';

/**
 * The password in a file, as editors and shells save it: UTF-8 or UTF-16, without the byte-order mark and the line breaks
 * at its end. Undefined if the file is no such text, is empty, or has several lines.
 */
export function passwordOfFile(bytes: Uint8Array): string | undefined {
  const lines = decodeText(bytes)?.split(/[\r\n]/) ?? [];
  const [password = '', ...rest] = lines;
  return password === '' || rest.join('') !== '' ? undefined : password;
}
