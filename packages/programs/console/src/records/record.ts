/** A record as the REST API gives it. */
import type { RestResponse } from '../rest-types.ts';
import type { Data } from '../text/bytes.ts';

export type Header = ShownRecord['headers'][number];

export type ShownRecord = RestResponse<'browseRecords'>['records'][number];

export const idOf = ({ partition, offset }: ShownRecord): string => `${partition}:${offset}`;
export const keyOf = ({ key, keyEncoding }: Pick<ShownRecord, 'key' | 'keyEncoding'>): Data => ({
  value: key,
  valueEncoding: keyEncoding,
});
