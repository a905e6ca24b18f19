/** What the converters take from the platform. */
import { createHash } from 'node:crypto';

/** 96 bits of SHA-256, in hexadecimal. */
export function digestOf(text: string, bytes: Uint8Array): string {
  return createHash('sha256').update(text).update(bytes).digest('hex').slice(0, 24);
}
