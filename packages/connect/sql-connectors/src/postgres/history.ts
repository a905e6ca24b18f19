/**
 * Notices that a server was restored from an earlier copy, or is a replica that had not got everything. Its log then has other
 * transactions at the same positions. The slot is as old as the server, so it sends the part before the position again.
 */
import { LostHistory, startOver } from '../source/change-log.ts';
import { formatLsn, type Message, parseLsn } from './pgoutput.ts';

export const diverged = (): Error =>
  new LostHistory(
    `The server lacks changes that were published, or has others in their place, as after a restore. ${startOver}`,
  );

/** Identifies a transaction by the position and the time of its commit. */
export function markOf({ commitLsn, timeMicros }: Message & { kind: 'begin' }): string {
  return `${formatLsn(commitLsn)} ${timeMicros}`;
}

export class History {
  readonly #position: bigint;
  readonly #last: string;
  readonly #lastLsn: bigint;
  #isDue: boolean;

  /** `last` is the mark of the last transaction up to `at`, or empty. The slot sends those from `confirmed` on. */
  constructor(at: bigint, last: string, confirmed: bigint) {
    this.#position = at;
    this.#last = last;
    this.#lastLsn = last === '' ? 0n : parseLsn(last.split(' ')[0] ?? '');
    this.#isDue = last !== '' && this.#lastLsn >= confirmed;
  }

  /** Whether the message is the first that is not older than the position. Throws if the older ones were not the known ones. */
  isReached(message: Message): boolean {
    if (message.kind !== 'begin' && message.kind !== 'keepAlive') return false;
    const lsn = message.kind === 'begin' ? message.commitLsn : message.lsn;
    if (message.kind === 'begin' && markOf(message) === this.#last) this.#isDue = false;
    else if (message.kind === 'begin' && lsn >= this.#lastLsn && lsn < this.#position) throw diverged();
    // The transaction at the position may be partly published, and follows a keep-alive with its position.
    if (lsn < this.#position || (message.kind === 'keepAlive' && lsn === this.#position && this.#lastLsn === lsn))
      return false;
    if (this.#isDue) throw diverged();
    return true;
  }
}
