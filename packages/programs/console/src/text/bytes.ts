/** Keys and values as the REST API gives them, and their views. */
import type { RestResponse } from '../rest-types.ts';

export interface Data {
  readonly value: RestResponse<'followRecords'>['value'];
  readonly valueEncoding?: RestResponse<'followRecords'>['valueEncoding'] | undefined;
}

/** By a schema, or else in a format. */
export type Decoded = NonNullable<RestResponse<'browseRecords'>['records'][number]['decodedValue']>;

export const formatOf = ({ schema, format }: Decoded): string => format ?? `schema ${schema}`;

export function bytesOf({ value, valueEncoding }: Data): Uint8Array<ArrayBuffer> {
  if (valueEncoding !== 'base64') return new Uint8Array(new TextEncoder().encode(value ?? ''));
  const binary = atob(value ?? '');
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = binary.charCodeAt(at);
  return bytes;
}

/** Bytes can be valid UTF-8 by chance, such as those of a small integer. A few control characters between words are still text. */
export function isBinary({ value, valueEncoding }: Data): boolean {
  const start = value?.slice(0, 200) ?? '';
  const controls = start.match(/(?![\t\n\r])\p{Cc}/gu)?.length ?? 0;
  return valueEncoding === 'base64' || start.includes('\0') || controls * 4 > start.length;
}

export function base64Of(bytes: Uint8Array): string {
  let binary = '';
  for (let at = 0; at < bytes.length; at += 8192) binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(binary);
}

export const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

/** Throws unless the text has pairs of hexadecimal digits. */
export function fromHex(text: string): Uint8Array {
  const digits = text.replace(/\s|0x/g, '');
  if (/[^\da-f]/i.test(digits) || digits.length % 2 === 1)
    throw new Error('Hex needs pairs of the digits 0 to f, such as 00 ff.');
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

/** Lines of 16 bytes: position, digits, and the ASCII characters. */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const ascii = String.fromCharCode(...row.map((byte) => (byte >= 32 && byte < 127 ? byte : 46)));
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hexOf(row).padEnd(47)}  ${ascii}`);
  }
  return lines.join('\n');
}

/** Characters that would be invisible, or would reorder their neighbours, get a visible form. */
export function visible(text: string): string {
  return text.replace(/(?![\n\t\u200d])[\p{Cc}\p{Cf}]/gu, (char) => {
    const code = char.codePointAt(0) ?? 0;
    return code < 32 ? String.fromCharCode(0x2400 + code) : `‹U+${code.toString(16).toUpperCase().padStart(4, '0')}›`;
  });
}
