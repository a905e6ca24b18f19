/** A record as the REST API gives it. */
import type { Data, Decoded } from '../text/bytes.ts';

export interface Header extends Data {
  readonly key: string;
}

export interface ShownRecord extends Data {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string | null;
  readonly keyEncoding?: 'base64';
  readonly headers: readonly Header[];
  readonly decodedKey?: Decoded;
  readonly decodedValue?: Decoded;
}

export const idOf = ({ partition, offset }: ShownRecord): string => `${partition}:${offset}`;
export const keyOf = ({ key, keyEncoding }: Pick<ShownRecord, 'key' | 'keyEncoding'>): Data => ({
  value: key,
  valueEncoding: keyEncoding,
});
