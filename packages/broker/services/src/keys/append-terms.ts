/** Handles the optional "terms" of a conditional append (one that expects a key's last position): its transaction and its deduplication. */
import { ErrorCode, outcome, type ProtocolOutcome, type ThrottledLog } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { levelProblem } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { gateMessages } from '../produce/produce-service.ts';
import type { ServiceContext } from '../service-context.ts';
import { transactionRefusal } from '../transactions/transactions-service.ts';
import type { WriteGate, WritePass } from '../transactions/write-gate.ts';
import { type AppendTransaction, type KeyAppend, type KeyAppendResult, KeyRefusal, keyFailure } from './keys-types.ts';

export interface TermsContext extends ServiceContext<'metadata' | 'admission'> {
  readonly gate: Pick<WriteGate, 'enter'>;
}

/** Throws a `KeyRefusal` unless the caller may use the transactions of a request. */
export function checkTransactions(context: TermsContext, caller: Caller, appends: readonly KeyAppend[]): void {
  for (const { transaction } of appends) {
    const refusal = transaction && transactionRefusal(context, caller, 'write', transaction.transactionalId);
    if (refusal !== undefined) throw new KeyRefusal(refusal.code, refusal.message);
  }
}

/** Why the terms of an append cannot be kept; undefined if they can. */
export function termsProblem(
  { metadata }: TermsContext,
  partition: Partition,
  append: KeyAppend,
): ProtocolOutcome | undefined {
  const { transaction, deduplication, id } = append;
  if (transaction === undefined && deduplication === undefined) return undefined;
  if (id.length === 0) return outcome(ErrorCode.INVALID_REQUEST, 'An append with terms needs an id.');
  if (transaction !== undefined && !isValid(transaction))
    return outcome(ErrorCode.INVALID_REQUEST, 'The producer id, the epoch or the sequence number is out of range.');
  return (
    levelProblem(metadata.image(), 'appendTerms') ?? (deduplication && windowProblem(partition, deduplication.windowMs))
  );
}

/** Warns if `retention.bytes` has cut the deduplication window short. Refusing would let a burst of records stop all writers. */
export function warnOfCutWindow(warnings: ThrottledLog, partition: Partition, { deduplication }: KeyAppend): void {
  if (deduplication === undefined || deduplication.windowMs === 0) return;
  const { topicName: topic, log } = partition;
  const keptMs = deduplication.nowMs - (log.deletedForSizeUntilMs ?? -Infinity);
  if (keptMs >= deduplication.windowMs) return;
  warnings.warn(topic, 'key_index.window_cut', {
    topic,
    keptMs,
    windowMs: deduplication.windowMs,
    reason:
      'retention.bytes has deleted ids within the window of deduplication, so a repeated command may be stored again',
    remedy: 'raise retention.bytes of the topic, or deduplicate within a shorter time',
  });
}

function isValid({ producerId, producerEpoch, baseSequence }: AppendTransaction): boolean {
  return (
    Number.isSafeInteger(producerId) &&
    Math.min(producerId, producerEpoch, baseSequence) >= 0 &&
    producerEpoch < 2 ** 15
  );
}

function windowProblem({ topicName, log }: Partition, windowMs: number): ProtocolOutcome | undefined {
  const { compacted, retentionMs } = log.settings;
  if (windowMs < 0) return outcome(ErrorCode.INVALID_REQUEST, 'The window of deduplication is negative.');
  if (compacted)
    return outcome(
      ErrorCode.INVALID_CONFIG,
      `Topic ${topicName} is compacted, which removes the ids of earlier appends; deduplication needs cleanup.policy=delete.`,
    );
  if (retentionMs < 0 || retentionMs >= windowMs) return undefined;
  return outcome(
    ErrorCode.INVALID_CONFIG,
    `Topic ${topicName} keeps records and their ids for ${retentionMs} ms, less than the window of ${windowMs} ms; raise retention.ms, or deduplicate within a shorter time.`,
  );
}

/**
 * Runs one attempt after the coordinator has added the partition to the transaction, so that the writer never waits for a coordinator while
 * it blocks other appends. The partition is added even if nothing is stored: the producer commits after a duplicate, and a coordinator
 * refuses to commit a transaction without partitions.
 */
export async function attemptInTransaction(
  { gate }: TermsContext,
  partition: Partition,
  transaction: AppendTransaction,
  attempt: (pass: WritePass) => Promise<KeyAppendResult | undefined>,
): Promise<KeyAppendResult | undefined> {
  const { transactionalId, producerId, producerEpoch, baseSequence } = transaction;
  const writer = { transactionalId, producerId, producerEpoch, verifyOnly: false };
  const granted = await new Promise<WritePass>((resolve) => gate.enter(partition, writer, 0, resolve));
  let verdict: ErrorCode | undefined;
  const use = (): ErrorCode => (verdict ??= granted.use());
  const result = await attempt({ use }).finally(use);
  if (use() !== ErrorCode.NONE) return keyFailure(use(), gateMessages.get(use()));
  if (result?.kind !== 'repeated') return result;
  // If the log has this sequence number, the record is from this transaction and only its response was lost. It is no duplicate.
  const known = partition.log.producers.describeOne(producerId);
  const isOwn = known?.producerEpoch === producerEpoch && known.lastSequence >= baseSequence;
  return isOwn ? { kind: 'appended', position: result.position } : result;
}
