/**
 * The coordinator of the transactional ids in one partition of `__transaction_state`. It applies the decisions of the
 * rules, and keeps one timer for each id. Replies and markers wait until the records before them are committed
 * (INV-TXN-1).
 */
import { assert, ErrorCode } from '@ottla/base';
import {
  abortRetryMs,
  evictionCheckMs,
  evictionCheckShare,
  evictionShare,
  evictionsPerCheckMax,
  evictionsPerIdMax,
  markerWaitersMax,
  markerWaitMsMax,
  pausedExpiryRetryMs,
} from '../limits.ts';
import type { CoordinatorEffect, CoordinatorMachine, CoordinatorRecord, Moment, RequestId } from '../machine.ts';
import { idExpirationMsOf } from './id-lifetime.ts';
import type {
  ProducerInput,
  TransactionInput,
  TransactionMarkers,
  TransactionReply,
  TransactionSettings,
} from './messages.ts';
import { readTransactionRecord, transactionRecord } from './records.ts';
import { type Decision, decideAdd, decideEnd, decideInit, ending, type RuleContext, verify } from './rules.ts';
import { completed, isCommitted, isEnding, nextIdentity, type Transaction } from './transaction.ts';
import { type TransactionEntry, type TransactionMemory, TransactionTable } from './transaction-table.ts';

type Effect = CoordinatorEffect<TransactionReply, TransactionMarkers>;

/** The key of the timer for evictions. No transactional id is empty. */
const evictionTimer = '';

/** One step of the coordinator: its moment, and the effects so far. */
interface Turn extends RuleContext {
  readonly monotonicMs: number;
  readonly effects: Effect[];
}

/** A coordinator without records. `newProducerId` returns undefined if the broker has no unused id at the moment. */
export class TransactionCoordinator
  implements CoordinatorMachine<TransactionInput, TransactionReply, TransactionMarkers>
{
  readonly #table: TransactionTable;
  readonly #settings: TransactionSettings;
  readonly #newProducerId: () => number | undefined;
  #hasEvictionTimer = false;

  constructor(settings: TransactionSettings, newProducerId: () => number | undefined, memory: TransactionMemory) {
    this.#table = new TransactionTable(memory);
    this.#settings = settings;
    this.#newProducerId = newProducerId;
  }

  replay(record: CoordinatorRecord): boolean {
    const read = readTransactionRecord(record);
    if (read === undefined) return false;
    if (read.transaction === undefined) this.#table.delete(read.transactionalId);
    else this.#table.set(read.transaction);
    return true;
  }

  started(now: Moment): readonly Effect[] {
    const turn = this.#turn(now);
    for (const entry of this.#table.values()) {
      const { startedMs, timeoutMs } = entry.transaction;
      // The clock of the earlier coordinator may have been ahead.
      const openMs = now.pausesExpiry === true ? 0 : Math.max(0, now.wallMs - startedMs);
      entry.abortAtMs = now.monotonicMs + timeoutMs - openMs;
      if (isEnding(entry.transaction)) this.#sendMarkers(turn, entry.transaction);
      this.#setTimer(turn, entry);
    }
    this.#checkEvictionLater(turn);
    return turn.effects;
  }

  closed(): void {
    this.#table.clear();
  }

  handle(input: TransactionInput, now: Moment): readonly Effect[] {
    const turn = this.#turn(now);
    if (input.kind === 'list') {
      const reply = Array.from(this.#table.values(), ({ transaction }) => transaction);
      return [{ kind: 'reply', to: input.to, when: 'now', reply }];
    }
    const entry = this.#table.get(input.transactionalId);
    if (input.kind === 'markersWritten') this.#complete(turn, entry);
    else if (input.kind === 'describe') reply(turn, input.to, entry?.transaction);
    else if (input.kind === 'abort') reply(turn, input.to, this.#abort(turn, entry));
    else this.#request(turn, input, turn.monotonicMs + markerWaitMsMax);
    return turn.effects;
  }

  expired(transactionalId: string, now: Moment): readonly Effect[] {
    const turn = this.#turn(now);
    if (transactionalId === evictionTimer) return this.#checkEviction(turn);
    const entry = this.#table.get(transactionalId);
    if (entry === undefined) return [];
    entry.timerMs = Infinity;
    const isDue = this.#deadlineMs(turn, entry) <= now.monotonicMs;
    if (isEnding(entry.transaction)) {
      const late = entry.waiting.filter(({ untilMs }) => untilMs <= now.monotonicMs);
      entry.waiting = entry.waiting.slice(late.length);
      for (const { input } of late) refuse(turn, input, ErrorCode.CONCURRENT_TRANSACTIONS);
    } else if (isDue && entry.transaction.state === 'Ongoing') {
      entry.abortAtMs = now.monotonicMs + abortRetryMs;
      this.#abort(turn, entry);
    } else if (isDue && now.pausesExpiry === true) {
      entry.timerMs = now.monotonicMs + pausedExpiryRetryMs;
      return [{ kind: 'timer', key: transactionalId, atMs: entry.timerMs }];
    } else if (isDue) {
      this.#table.delete(transactionalId);
      return [{ kind: 'append', records: [transactionRecord({ transactionalId, transaction: undefined })] }];
    }
    this.#setTimer(turn, entry);
    return turn.effects;
  }

  #request(turn: Turn, input: ProducerInput, untilMs: number): void {
    const known = this.#table.get(input.transactionalId)?.transaction;
    if (input.kind === 'enlist' && input.verifyOnly) {
      reply(turn, input.to, verify(known, input));
      return;
    }
    const decision = this.#decide(turn, known, input);
    if (known === undefined && decision.kind === 'accept') this.#evict(turn, evictionShare, evictionsPerIdMax);
    if (decision.kind === 'refuse') {
      refuse(turn, input, decision.error);
    } else if (!this.#table.hasRoomFor(decision.next)) {
      // All clients repeat a request after CONCURRENT_TRANSACTIONS.
      const isTemporary = known === undefined && this.#table.willHaveRoomFor(decision.next);
      refuse(turn, input, isTemporary ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.POLICY_VIOLATION);
    } else {
      if (decision.next !== known) this.#store(turn, decision.next);
      if (decision.kind === 'wait') this.#waitForMarkers(turn, input, untilMs);
      else if (input.kind === 'enlist')
        reply(
          turn,
          input.to,
          input.partitions.map(() => ErrorCode.NONE),
        );
      else reply(turn, input.to, { error: ErrorCode.NONE, ...nextIdentity(decision.next) });
    }
  }

  #decide(turn: Turn, known: Transaction | undefined, input: ProducerInput): Decision {
    if (input.kind === 'enlist') return decideAdd(known, input, turn);
    if (input.kind === 'end') return decideEnd(known, input, turn);
    const isValid = input.timeoutMs > 0 && input.timeoutMs <= this.#settings.timeoutMsMax;
    return isValid ? decideInit(known, input, turn) : { kind: 'refuse', error: ErrorCode.INVALID_TRANSACTION_TIMEOUT };
  }

  /** Parks a request until the markers are written. Most transactions begin before that, and a client's retry would take longer. */
  #waitForMarkers(turn: Turn, input: ProducerInput, untilMs: number): void {
    const entry = this.#table.get(input.transactionalId);
    if (entry === undefined || entry.waiting.length >= markerWaitersMax) {
      refuse(turn, input, ErrorCode.CONCURRENT_TRANSACTIONS);
      return;
    }
    entry.waiting.push({ input, untilMs });
    this.#setTimer(turn, entry);
  }

  /** Aborts without the producer. The new epoch fences its writes. */
  #abort(turn: Turn, entry: TransactionEntry | undefined): ErrorCode {
    if (entry === undefined) return ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
    if (entry.transaction.state !== 'Ongoing') return ErrorCode.INVALID_TXN_STATE;
    const next = ending(entry.transaction, { commit: false, raisesEpoch: true }, turn);
    if (next === undefined) return ErrorCode.CONCURRENT_TRANSACTIONS;
    this.#store(turn, next);
    return ErrorCode.NONE;
  }

  #store(turn: Turn, transaction: Transaction): void {
    const { transactionalId, state, timeoutMs } = transaction;
    const known = this.#table.get(transactionalId)?.transaction;
    if (known !== undefined) assertMayFollow(known, transaction);
    const opens = state === 'Ongoing' && known?.state !== 'Ongoing';
    const entry = this.#table.set(transaction);
    if (opens) entry.abortAtMs = turn.monotonicMs + timeoutMs;
    turn.effects.push({ kind: 'append', records: [transactionRecord({ transactionalId, transaction })] });
    if (isEnding(transaction)) this.#sendMarkers(turn, transaction);
    this.#setTimer(turn, entry);
    this.#checkEvictionLater(turn);
  }

  #evict(turn: Turn, share: number, countMax: number): void {
    for (const transactionalId of this.#table.evict(turn.nowMs, share, countMax))
      turn.effects.push(
        { kind: 'append', records: [transactionRecord({ transactionalId, transaction: undefined })] },
        { kind: 'timer', key: transactionalId, atMs: Infinity },
      );
  }

  /** Evicts on a timer too: the coordinators of a node share their memory, and a new id may wait at one that has nothing to evict. */
  #checkEviction(turn: Turn): readonly Effect[] {
    this.#hasEvictionTimer = false;
    this.#evict(turn, evictionCheckShare, evictionsPerCheckMax);
    this.#checkEvictionLater(turn);
    return turn.effects;
  }

  #checkEvictionLater(turn: Turn): void {
    if (this.#hasEvictionTimer || !this.#table.hasEvictable) return;
    this.#hasEvictionTimer = true;
    turn.effects.push({ kind: 'timer', key: evictionTimer, atMs: turn.monotonicMs + evictionCheckMs });
  }

  #sendMarkers(turn: Turn, transaction: Transaction): void {
    const { transactionalId, producerId, producerEpoch, raisesEpoch: hasNextEpoch } = transaction;
    const partitions = [...transaction.partitions].flatMap(([topic, indexes]) =>
      Array.from(indexes, (partition) => ({ topic, partition })),
    );
    const commit = isCommitted(transaction) === true;
    const message = { transactionalId, producerId, producerEpoch, commit, hasNextEpoch, partitions };
    turn.effects.push({ kind: 'send', message });
  }

  #complete(turn: Turn, entry: TransactionEntry | undefined): void {
    if (entry === undefined || !isEnding(entry.transaction)) return;
    const waiting = entry.waiting.splice(0);
    const decided = entry.transaction;
    this.#store(turn, completed(decided, turn.nowMs));
    for (const { input, untilMs } of waiting) {
      if (!awaitsOutcome(decided, input, turn)) this.#request(turn, input, untilMs);
      // The outcome was committed before its markers were sent, so the producer need not wait for the record of the completion too.
      else
        turn.effects.push({
          kind: 'reply',
          to: input.to,
          when: 'now',
          reply: { error: ErrorCode.NONE, ...nextIdentity(decided) },
        });
    }
  }

  /** The end of the oldest wait, the timeout of the open transaction, or the expiry of the id. */
  #deadlineMs(turn: Turn, { transaction, waiting, abortAtMs }: TransactionEntry): number {
    if (isEnding(transaction)) return waiting[0]?.untilMs ?? Infinity;
    if (transaction.state === 'Ongoing') return abortAtMs;
    const expirationMs = idExpirationMsOf(transaction.transactionalId, this.#settings.idExpirationMs);
    return turn.monotonicMs + (transaction.updatedMs + expirationMs - turn.nowMs);
  }

  /** Sets the timer if the deadline is earlier. A timer that is too early finds nothing and is set again. */
  #setTimer(turn: Turn, entry: TransactionEntry): void {
    const atMs = this.#deadlineMs(turn, entry);
    if (atMs >= entry.timerMs) return;
    entry.timerMs = atMs;
    turn.effects.push({ kind: 'timer', key: entry.transaction.transactionalId, atMs });
  }

  #turn({ monotonicMs, wallMs }: Moment): Turn {
    return { monotonicMs, nowMs: wallMs, newProducerId: this.#newProducerId, effects: [] };
  }
}

/** For the decisions of this coordinator. Replay checks nothing, because compaction may have removed the states in between. */
function assertMayFollow(known: Transaction, next: Transaction): void {
  const isSameProducer = next.producerId === known.producerId;
  assert(!isSameProducer || next.producerEpoch >= known.producerEpoch, 'the epoch of a producer id never decreases');
  assert(!isEnding(known) || isCommitted(next) === isCommitted(known), 'a decided transaction keeps its outcome');
  assert(
    known.state !== 'Ongoing' || next.state === 'Ongoing' || isEnding(next),
    'an open transaction ends with markers',
  );
}

/** Whether the request has ended this transaction, and has only waited for its markers. */
function awaitsOutcome(decided: Transaction, input: ProducerInput, context: RuleContext): boolean {
  return input.kind === 'end' && decideEnd(decided, { ...input, awaitsMarkers: false }, context).kind === 'accept';
}

function reply(turn: Turn, to: RequestId, content: TransactionReply): void {
  turn.effects.push({ kind: 'reply', to, when: 'committed', reply: content });
}

function refuse(turn: Turn, input: ProducerInput, error: ErrorCode): void {
  const refusal = { error, producerId: -1, producerEpoch: -1 };
  reply(turn, input.to, input.kind === 'enlist' ? input.partitions.map(() => error) : refusal);
}
