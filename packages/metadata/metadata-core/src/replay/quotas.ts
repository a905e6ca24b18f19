import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';
import { quotaKey } from '../state/quota-entity.ts';

/** Sets or deletes one quota. Names stay in order, so that equal quotas also have the same iteration order. */
export function replayQuotaSet(image: MetadataImage, record: RecordOf<'quotaSet'>): MetadataImage {
  const key = quotaKey(record.entity);
  const limits = new Map(image.quotas.get(key)?.limits);
  limits.delete(record.name);
  if (record.value !== undefined) limits.set(record.name, record.value);
  if (limits.size === 0) return { ...image, quotas: image.quotas.delete(key) };
  const ordered = new Map([...limits].sort(([a], [b]) => (a < b ? -1 : 1)));
  return { ...image, quotas: image.quotas.set(key, { entity: record.entity, limits: ordered }) };
}
