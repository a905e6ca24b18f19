/** Values of keys as text for a terminal. */
import { isUtf8 } from 'node:buffer';
import { printable } from '@ottla/base';
import { shownValueCharsMax } from '../limits.ts';

/** Whether a terminal can show these bytes: UTF-8 without control characters except tabs and newlines. */
export function isPlainText(bytes: Uint8Array): boolean {
  return isUtf8(bytes) && !/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/.test(Buffer.from(bytes).toString('utf8'));
}

/** The value in one line, shortened. For a binary value, its length. */
export function shortValue(bytes: Uint8Array): string {
  if (!isPlainText(bytes)) return `(binary, ${bytes.byteLength} bytes)`;
  // A character has at most four bytes. The rest is not shown anyway.
  const characters = Array.from(Buffer.from(bytes).toString('utf8', 0, 4 * (shownValueCharsMax + 1)));
  const line = printable(characters.slice(0, shownValueCharsMax).join('').replace(/\n/g, '\\n').replace(/\t/g, '\\t'));
  return characters.length > shownValueCharsMax ? `${line}… (${bytes.byteLength} bytes)` : line;
}
