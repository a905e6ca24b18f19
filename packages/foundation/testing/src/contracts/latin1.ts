/** Bytes from text and back, with one character for each byte. */
export const bytes = (words: string): Uint8Array => Uint8Array.from(words, (letter) => letter.charCodeAt(0));
export const text = (content: Uint8Array): string => Array.from(content, (byte) => String.fromCharCode(byte)).join('');
