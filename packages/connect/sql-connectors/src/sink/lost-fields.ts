/**
 * Notices that the change events of a table have lost a field. A comparison with the columns of the sink's table would also name those that
 * its users have added for themselves.
 */
import { setNewest } from '@ottla/base';
import type { SinkRecord } from '@ottla/connect';
import { cachedShapesMax } from '../limits.ts';

type Position = Pick<SinkRecord, 'origin' | 'timestamp'>;

export class LostFields {
  /** By topic and table: the newest shape. */
  readonly #newest = new Map<string, Position & { readonly names: readonly string[] }>();

  /** Takes the first record of a shape. Returns the fields of the previous shape that it lacks. */
  add(table: string, names: readonly string[], record: Position): string[] {
    const { topic, partition, offset } = record.origin;
    const id = `${topic} ${table}`;
    const previous = this.#newest.get(id);
    if (previous !== undefined && !isLater(record, previous)) return [];
    const shape = { names, origin: { topic, partition, offset }, timestamp: record.timestamp ?? 0 };
    setNewest(this.#newest, id, shape, cachedShapesMax);
    return previous?.names.filter((name) => !names.includes(name)) ?? [];
  }
}

/** After ADD COLUMN, a partition that is behind still has records without that column. */
function isLater(one: Position, other: Position): boolean {
  if (one.origin.partition === other.origin.partition) return one.origin.offset > other.origin.offset;
  return (one.timestamp ?? 0) > (other.timestamp ?? 0);
}
