import { apply, type QueueParts, undoDelivery } from './changes.ts';
import { lapsedReservationsMax } from './limits.ts';
import { Flag } from './record-table.ts';
import { type Lock, nobody, unknownWorker } from './state/locks.ts';
import { causeOf } from './state/records.ts';

const lostCause = causeOf('unanswered');

/**
 * Ends the deliveries whose lock has expired, or whose holder is gone. A worker fetches records ahead, and only a delivery that
 * needs `begin` shows whether its handler has started:
 *
 *   | the handler      | the record                                                                    |
 *   | has not started  | returns at once, and the delivery does not count                              |
 *   | may have started | returns at once, the delivery counts, and the next one needs `begin`          |
 *   | has started      | waits for its back-off; with `stallsMax`, returns at once and counts a stall  |
 *
 * The deliveries of holders without a worker id, such as Kafka's share consumers, always count and have their back-off.
 */
export class LostDeliveries {
  readonly #parts: QueueParts;
  /** How often the reservation of each record has ended without a response. */
  readonly #lapses = new Map<number, number>();

  constructor(parts: QueueParts) {
    this.#parts = parts;
  }

  /** Ends the lost delivery of a held record, as the table above says. `delayMs` replaces the back-off. */
  end(offset: number, delayMs: number | undefined): void {
    const { records, locks } = this.#parts;
    const { workerName, workerId = 0, isReserved, startedMs } = locks.of(offset) as Lock;
    const lapses = this.#lapses.get(offset) ?? 0;
    this.#lapses.delete(offset);
    if (isReserved && lapses < lapsedReservationsMax.perRecord) {
      this.#lapse(offset, lapses + 1);
      return;
    }
    locks.remove(offset);
    const isOfWorker = workerId > 0;
    const hasStarted = isOfWorker && !isReserved && records.needsBegin(offset);
    const failure = { cause: lostCause, isSuspect: true, workerName, delayMs, startedMs };
    const { stalls, cancellations } = records;
    // A record over the limit was delivered only to be rejected.
    if (hasStarted && stalls.areCounted && !stalls.isOverLimit(offset) && !cancellations.has(offset)) {
      records.noteFailure(offset, failure);
      stalls.set(offset, { count: (stalls.of(offset)?.count ?? 0) + 1, isLatest: true });
      undoDelivery(this.#parts, offset, { verdict: 'postpone' });
    } else records.retry(offset, isOfWorker && !hasStarted ? { ...failure, delayMs: 0 } : failure);
  }

  /** Puts back a record whose reservation has ended without `begin`. After several such lapses, the record becomes a suspect. */
  #lapse(offset: number, lapses: number): void {
    if (this.#lapses.size >= lapsedReservationsMax.records) this.#lapses.clear();
    this.#lapses.set(offset, lapses);
    const { table } = this.#parts.records;
    if (lapses >= lapsedReservationsMax.together) table.setState(offset, table.state(offset) | Flag.suspect);
    apply(this.#parts, nobody, unknownWorker, { startOffset: offset, endOffset: offset + 1, verdict: 'putBack' });
  }
}
