/** What the connectors need of Node's cryptography. */
import { createHash } from 'node:crypto';

/** The value of the header `Content-MD5`. */
export function md5Of(bytes: Uint8Array): string {
  return createHash('md5').update(bytes).digest('base64');
}
