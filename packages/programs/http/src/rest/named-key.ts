/** How a request names the key of records. It is not in the path, where clients and proxies change slashes and dots. */
import { HttpError } from '@ottla/http-guards';
import { type Call, partitionNumber, type Shape, text } from './operation.ts';
import { type Encoding, encoding } from './record-shape.ts';
import { bytesFrom } from './write-records.ts';

export interface NamedKey {
  readonly key: string;
  readonly keyEncoding?: Encoding;
  readonly partition?: number;
}

export const keyMembers: Readonly<Record<string, Shape>> = {
  key: text('The whole key.'),
  'keyEncoding?': encoding,
  'partition?': { ...partitionNumber, description: 'Only this partition. Default: the key is searched in all.' },
};

export function keyInQuery({ c, input: { key, keyEncoding } }: Call<NamedKey>): Buffer {
  try {
    // The router keeps an escape such as %FF as three characters, which are another key.
    decodeURIComponent(new URL(c.req.url).search);
  } catch {
    throw new HttpError(
      400,
      'the query is not percent-encoded UTF-8; write % as %25, and a binary key with keyEncoding=base64',
    );
  }
  // A plus sign that was not escaped arrives as a space.
  return bytesFrom(keyEncoding === 'base64' ? key.replaceAll(' ', '+') : key, keyEncoding, 'key') as Buffer;
}
