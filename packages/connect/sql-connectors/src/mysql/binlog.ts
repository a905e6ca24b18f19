/** Streams the entries of committed transactions from the binlog, on a separate connection that acts as a replica. */

import { ConnectConfigError, type PluginContext } from '@ottla/connect';
import { codeOf, type TableName } from '../database.ts';
import { Inbox } from '../inbox.ts';
import { connectMsMax } from '../limits.ts';
import { startOver } from '../source/change-log.ts';
import { Commits, type Committed, type Undone } from './commits.ts';
import { MySql } from './database.ts';
import type { Gtids } from './gtids.ts';
import { type FileEntry, LogEvents } from './log-events.ts';

export interface BinlogStart {
  /** A position in this server's log, or the transactions that were read from another server. */
  readonly from: { readonly file: string; readonly pos: number } | Gtids;
  /** Set if the first transaction was too large to hold and is read again: its entries that were rolled back. */
  readonly undone: Undone | undefined;
  readonly serverId: number;
  readonly rowsMax: number;
  readonly isCaptured: (table: TableName) => boolean;
}

export interface Binlog {
  readonly inbox: Inbox<Committed>;
  /** Where the last received event ends in its file. */
  receivedEnd(): number;
  close(): Promise<void>;
}

export async function openBinlog(database: MySql, start: BinlogStart, context: PluginContext): Promise<Binlog> {
  const { from, isCaptured } = start;
  const { isMariaDb } = database;
  const connection = await MySql.open(database.address, database.modes, context);
  try {
    // The server sends checksums and MariaDB's ids of transactions only to a reader that says it knows them.
    await connection.query(`set @master_binlog_checksum = @@global.binlog_checksum,
      @source_binlog_checksum = @@global.binlog_checksum, @mariadb_slave_capability = 4`);
    if (isMariaDb && !('file' in from)) await connection.query('set @slave_connect_state = ?', [from.toString()]);
    const [[checksum] = []] = await connection.query('select @master_binlog_checksum');
    const events = new LogEvents({ isMariaDb, isCaptured, hasChecksums: String(checksum) !== 'NONE' });
    const commits = new Commits(start.undone);
    const inbox = new Inbox<Committed>(connection.flow, context.timers, start.rowsMax);
    const receive = (event: Buffer): void => {
      for (const entry of events.entriesOf(event))
        for (const one of commits.add(entry))
          if (one.kind === 'rows') inbox.push(one, 1, 100 + one.images.length);
          else inbox.push(one, 0, 100, one.kind !== 'boundary' && one.kind !== 'skipped');
    };
    connection.stream(requestOf(start, isMariaDb), receive, (error) => inbox.fail(explained(error, start)));
    return { inbox, receivedEnd: () => events.end, close: () => connection.close() };
  } catch (error) {
    await connection.close();
    throw error;
  }
}

/**
 * The name of a file and the time of its creation. A restored server uses names and positions again, and even GTIDs. But it begins a
 * new file when it starts, so its new writes are in files with other ids.
 */
export function fileIdOf({ file, createdMs }: FileEntry): string {
  return `${file}@${createdMs / 1_000}`;
}

/** Gets a file's id by reading its first event, at position 4. No SQL statement shows when a file was created. */
export async function readFileId(database: MySql, file: string, context: PluginContext): Promise<string> {
  // A reader with the id 0 displaces no other, and the server does not keep it waiting at the end of the log.
  const start = { from: { file, pos: 4 }, undone: undefined, serverId: 0, rowsMax: 1, isCaptured: () => false };
  const binlog = await openBinlog(database, start, context);
  try {
    const endMs = context.clock.monotonicMs() + connectMsMax;
    while (context.clock.monotonicMs() < endMs) {
      const entry = (await binlog.inbox.take()).find((one) => one.kind === 'file');
      if (entry !== undefined) return fileIdOf(entry);
    }
    throw new Error(
      `The server has not sent the binary log ${file} in time. Check its load, and connect without a proxy.`,
    );
  } finally {
    await binlog.close();
  }
}

/** `COM_BINLOG_DUMP`, or MySQL's `COM_BINLOG_DUMP_GTID`. */
function requestOf({ from, serverId }: BinlogStart, isMariaDb: boolean): Buffer {
  if ('file' in from || isMariaDb) {
    const { file, pos } = 'file' in from ? from : { file: '', pos: 4 };
    const head = Buffer.alloc(11);
    head.writeUInt8(0x12);
    head.writeUInt32LE(pos, 1);
    head.writeUInt32LE(serverId, 7);
    return Buffer.concat([head, Buffer.from(file)]);
  }
  const [head, set] = [Buffer.alloc(23), from.toBytes()];
  head.writeUInt8(0x1e);
  head.writeUInt32LE(serverId, 3);
  head.writeUInt32LE(4, 11);
  head.writeUInt32LE(set.length, 19);
  return Buffer.concat([head, set]);
}

function explained(error: unknown, { from }: BinlogStart): unknown {
  if (!/FATAL_ERROR_READING_BINLOG/.test(codeOf(error))) return error;
  const { message } = error as Error;
  if (!/first log file|position|GTID|purged/i.test(message) || /same server/.test(message)) return error;
  const position = 'file' in from ? `in ${from.file}` : `behind ${from.toString()}`;
  return new ConnectConfigError(`The server cannot continue ${position}: ${message}. ${startOver}`, { cause: error });
}
