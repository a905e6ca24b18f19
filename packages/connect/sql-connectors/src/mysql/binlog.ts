/** The events of a binary log from a position on, as the library `zongji` decodes them. */
import { ConnectConfigError, loadDriver, type PluginContext } from '@ottla/connect';
import type Reader from '@vlasky/zongji';
import type { AnyBinlogEvent, ColumnSchema, RotateEvent, RowData, UpdateRowData } from '@vlasky/zongji';
import type { Connection } from 'mysql2';
import { codeOf, type TableName } from '../database.ts';
import { Inbox } from '../source/inbox.ts';
import { destroy, drivers, flowOf, type MySql, patientSession } from './database.ts';

/** A table as it was when its rows changed. */
export interface LoggedTable extends TableName {
  readonly columns: readonly ColumnSchema[];
  readonly key: readonly number[];
}

export type BinlogEntry =
  | { readonly kind: 'file'; readonly file: string; readonly position: number }
  /** Between two transactions. */
  | { readonly kind: 'boundary'; readonly position: number; readonly gtid?: string | undefined }
  | { readonly kind: 'statement'; readonly text: string; readonly schema: string; readonly timeMs: number }
  | { readonly kind: 'skipped'; readonly rows: number }
  | {
      readonly kind: 'rows';
      readonly op: 'c' | 'u' | 'd';
      readonly table: LoggedTable;
      readonly rows: readonly (RowData | UpdateRowData)[];
      readonly timeMs: number;
    };

export interface BinlogStart {
  readonly file: string;
  readonly position: number;
  readonly serverId: number;
  readonly rowsMax: number;
  readonly isCaptured: (table: TableName) => boolean;
}

export interface Binlog {
  readonly inbox: Inbox<BinlogEntry>;
  close(): void;
}

export const startOver = "Delete the connector's offsets to copy the tables again.";

export function loadReader(): Promise<{ readonly default: typeof Reader }> {
  return loadDriver(drivers, () => import('@vlasky/zongji'));
}

export async function openBinlog(database: MySql, start: BinlogStart, context: PluginContext): Promise<Binlog> {
  const { default: ZongJi } = await loadReader();
  context.signal.throwIfAborted();
  const reader = new ZongJi(database.options);
  const inner = reader as unknown as Record<'connection' | 'ctrlConnection', Connection | null>;
  const tables = new Map<number, LoggedTable>();
  reader.on('error', (error) => inbox.fail(explained(error, start)));
  reader.on('ready', () => inner.connection?.query(`set ${patientSession}`, () => undefined));
  reader.on('binlog', (event) => {
    try {
      const entry = entryOf(event, reader.useChecksum ? 23 : 19, tables, start);
      if (entry !== undefined) inbox.push(entry, entry.kind === 'rows' ? entry.rows.length : 0, event.size + 100);
    } catch (error) {
      inbox.fail(error);
    }
  });
  reader.start({ serverId: start.serverId, filename: start.file, position: start.position });
  const connections = [inner.connection, inner.ctrlConnection].filter((one) => one !== null);
  const inbox = new Inbox<BinlogEntry>(flowOf(inner.connection as Connection), context.timers, start.rowsMax);
  // The library needs this connection only at the start, so it does not matter if the server closes it later.
  reader.once('ready', () => inner.ctrlConnection?.removeAllListeners('error').on('error', () => undefined));
  const close = (): void => {
    reader.stop();
    for (const connection of connections) destroy(connection);
    inbox.fail(new Error('The replication was stopped.'));
  };
  return { inbox, close };
}

/** `frameBytes` are the header and the checksum, which the `size` of an event lacks. */
function entryOf(
  event: AnyBinlogEvent,
  frameBytes: number,
  tables: Map<number, LoggedTable>,
  start: BinlogStart,
): BinlogEntry | undefined {
  const name = event.getEventName();
  if (name === 'rotate') {
    const { binlogName, position } = event as RotateEvent;
    return { kind: 'file', file: binlogName, position };
  }
  if (name === 'gtid' || name === 'anonymousgtid' || name === 'mariadbgtid') {
    tables.clear();
    return { kind: 'boundary', position: event.nextPosition - event.size - frameBytes, gtid: event.gtid };
  }
  if (name === 'xid') return { kind: 'boundary', position: event.nextPosition };
  if (name === 'query' && 'query' in event && !/^(BEGIN|COMMIT)$/.test(event.query))
    return { kind: 'statement', text: event.query, schema: event.schema, timeMs: event.timestamp };
  if (name === 'xaprepare' && tables.size > 0)
    throw new ConnectConfigError('An XA transaction has changed a captured table. Those are not supported.');
  if ('schemaName' in event) {
    const table = { schema: event.schemaName, name: event.tableName };
    if (!start.isCaptured(table)) return void tables.delete(event.tableId);
    if (!event.hasSelfDescribingMetadata()) throw written(table, 'binlog_row_metadata');
    tables.set(event.tableId, {
      ...table,
      columns: event.tableMap[event.tableId]?.columnSchemas ?? [],
      key: event.primaryKey ?? [],
    });
  }
  if (!('rows' in event)) return undefined;
  const table = tables.get(event.tableId);
  if (table === undefined) return { kind: 'skipped', rows: event.rows.length };
  const images = event as { columns_present_bitmap?: Buffer; columns_present_bitmap2?: Buffer };
  for (const image of [images.columns_present_bitmap, images.columns_present_bitmap2])
    if (image && table.columns.some((_, index) => (((image[index >> 3] ?? 0) >> (index & 7)) & 1) === 0))
      throw written(table, 'binlog_row_image');
  const op = name === 'writerows' ? 'c' : name === 'updaterows' ? 'u' : 'd';
  return { kind: 'rows', op, table, rows: event.rows, timeMs: event.timestamp };
}

function written({ schema, name }: TableName, setting: string): Error {
  return new ConnectConfigError(
    `A change of ${schema}.${name} was logged while ${setting} was not FULL. Set it so. ${startOver}`,
  );
}

function explained(error: Error, { file }: BinlogStart): Error {
  if (
    !/FATAL_ERROR_READING_BINLOG/.test(codeOf(error)) ||
    !/first log file|position/.test(error.message) ||
    /same server/.test(error.message)
  )
    return error;
  return new ConnectConfigError(`The server cannot continue in ${file}: ${error.message}. ${startOver}`, {
    cause: error,
  });
}
