/** The field `source` in the change events of MySQL and MariaDB. */
import type { Field, Struct } from '@ottla/connect';
import { field } from '../source/events.ts';

/** Beside those that all databases have. */
export const sourceFields: readonly Field[] = [
  ...[field('table', 'string'), field('server_id', 'int64', false), field('gtid', 'string')],
  ...[field('file', 'string', false), field('pos', 'int64', false), field('row', 'int32', false)],
  ...[field('thread', 'int64'), field('query', 'string')],
];

/** It is made for each change, and spreading `source` is much slower. */
export function withRow(source: Struct, row: number): Struct {
  const { version, connector, name, ts_ms, snapshot, db, sequence, ts_us, ts_ns, table, server_id, gtid, file, pos } =
    source;
  return {
    version,
    connector,
    name,
    ts_ms,
    snapshot,
    db,
    sequence,
    ts_us,
    ts_ns,
    table,
    server_id,
    gtid,
    file,
    pos,
    row,
    thread: null,
    query: null,
  };
}
