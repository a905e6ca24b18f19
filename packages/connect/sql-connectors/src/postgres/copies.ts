/**
 * Detects that a restored or replaced server has lost changes which a table copy has already published. The position (how far the source
 * has read the WAL) may be behind a copy, and `History` checks only the WAL before it. So offsets also store where the WAL ended at the
 * last copy, until the position gets there.
 */
import type { JsonObject } from '@ottla/connect';
import { codeOf } from '../database.ts';
import { partlyFlushedBytesMax } from '../limits.ts';
import type { Postgres } from './database.ts';
import { diverged } from './history.ts';
import { formatLsn, type Message, parseLsn } from './pgoutput.ts';
import { flushedEnd, logEnd } from './publication.ts';

/** The server just after rows were read. Times are on its own clock. */
interface Copy {
  /** The flushed end of the log. An ordinary crash may lose the part after it. */
  readonly at: bigint;
  /** No commit before `at` is later. */
  readonly timeMs: number;
  /** A restored server, or another one, has started at another time. */
  readonly startedMs: number;
}

const pageBytes = 8192n;
const msOf = (time: string): string => `ceil(extract(epoch from ${time}) * 1000)::bigint`;
const startTime = msOf('pg_postmaster_start_time()');
/** The commits on a standby have the times of its primary, whose clock may be ahead. */
const now = msOf('greatest(clock_timestamp(), case when pg_is_in_recovery() then pg_last_xact_replay_timestamp() end)');

export class Copies {
  readonly #database: Postgres;
  /** The last copy of each earlier run of the server. A new copy does not replace them, because it may have read a restored server. */
  #earlier: readonly Copy[] = [];
  #current: Copy | undefined;

  constructor(database: Postgres) {
    this.#database = database;
  }

  get lastAt(): bigint | undefined {
    return this.#current?.at;
  }

  /** Records where the WAL ends now. Call it after rows were read, and before they are published. */
  async note(): Promise<Copy> {
    const [[lsn, timeMs, startedMs] = []] = await this.#database.query(`select ${flushedEnd}, ${now}, ${startTime}`);
    this.#current = { at: parseLsn(String(lsn)), timeMs: Number(timeMs), startedMs: Number(startedMs) };
    return this.#current;
  }

  /** The fields for the offset of a position. */
  offsetOf(position: bigint): JsonObject {
    const ahead = this.#earlier
      .concat(this.#current ?? [])
      .filter(({ at }) => at > position)
      .map(({ at, timeMs, startedMs }) => ({ lsn: formatLsn(at), time_ms: timeMs, started_ms: startedMs }));
    return ahead.length === 0 ? {} : { copied_at: ahead };
  }

  /** Restores the copies from a stored offset. Throws if the WAL, or the server's last recovery, has ended before one of them. */
  async load({ copied_at: stored }: JsonObject, position: bigint): Promise<void> {
    const copies = (Array.isArray(stored) ? (stored as JsonObject[]) : [])
      .map(({ lsn, time_ms, started_ms }) => ({
        at: parseLsn(lsn as string),
        timeMs: Number(time_ms),
        startedMs: Number(started_ms),
      }))
      .filter(({ at }) => at > position);
    if (copies.length === 0) return;
    const [[end, started] = []] = await this.#database.query(`select ${logEnd}, ${startTime}`);
    if (copies.some(({ at }) => parseLsn(String(end)) < at)) throw diverged();
    const earlier = copies.filter(({ startedMs }) => startedMs !== Number(started));
    const recovered = earlier.length === 0 ? undefined : await this.#recoveredEnd();
    // A flush that ends with a page may end inside a record, which recovery then drops.
    const wholeEndOf = ({ at }: Copy): bigint => (at % pageBytes === 0n ? at - BigInt(partlyFlushedBytesMax) : at);
    if (recovered !== undefined && earlier.some((copy) => recovered < wholeEndOf(copy))) throw diverged();
    this.#earlier = earlier;
    this.#current = copies.find((copy) => !earlier.includes(copy));
  }

  /** Throws if a transaction lies before a copy in the WAL, but has committed after it. That part of the WAL was lost and rewritten. */
  check({ commitLsn, timeMicros }: Message & { kind: 'begin' }): void {
    for (const { at, timeMs } of this.#earlier) if (commitLsn < at && timeMicros / 1_000n > timeMs) throw diverged();
  }

  /** Undefined after a start without recovery, and on a server that does not support the function. */
  async #recoveredEnd(): Promise<bigint | undefined> {
    try {
      const [[lsn] = []] = await this.#database.query('select pg_last_wal_replay_lsn()');
      return typeof lsn === 'string' ? parseLsn(lsn) : undefined;
    } catch (error) {
      if (codeOf(error) === '0A000') return undefined;
      throw error;
    }
  }
}
