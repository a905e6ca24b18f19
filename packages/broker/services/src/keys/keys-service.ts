import { Budget, type CancelSignal, ErrorCode, ThrottledLog } from '@ottla/base';
import { type KeyIndex, readKey } from '@ottla/log';
import type { Caller } from '@ottla/login';
import { partitionOf } from '@ottla/metadata-core';
import { type Cancel, findPermitted, type Partition, type Purgatory, topicDenial } from '@ottla/partitions';
import { keyHashOf } from '@ottla/record-batch';
import { conditionChecksMax, fetchWaitMsMax, keyReadsMax } from '../limits.ts';
import type { WritePass } from '../transactions/write-gate.ts';
import {
  attemptInTransaction,
  checkTransactions,
  type TermsContext,
  termsProblem,
  warnOfCutWindow,
} from './append-terms.ts';
import { appendProblem, checkByRecords, checkRequestSize, holdsByIndex } from './check-condition.ts';
import { type KeyedReplica, KeyIndexes, type KeyIndexesContext } from './key-indexes.ts';
import {
  failureOf,
  type KeyAppend,
  type KeyAppendResult,
  type KeyPartition,
  type KeyReadRequest,
  type KeyReadResult,
  KeyRefusal,
  keyFailure,
} from './keys-types.ts';

interface KeysContext extends KeyIndexesContext, TermsContext {
  readonly waiting: Purgatory;
  /** Whether this broker is cut off from the metadata. */
  readonly isSilent: () => boolean;
}

/** Reads by key and conditional appends. Only the leader of a partition serves them; followers and mirrors copy the records as any others. */
export class KeysService {
  readonly indexes: KeyIndexes;
  readonly #context: KeysContext;
  readonly #warnings: ThrottledLog;
  /** Limits the concurrent reads. The budgets are separate, so that a hung bucket does not stop the reads of other topics. */
  readonly #reads = { local: new Budget(keyReadsMax), tiered: new Budget(keyReadsMax) };

  constructor(context: KeysContext) {
    this.#context = context;
    this.#warnings = new ThrottledLog(context.logger, context.clock);
    this.indexes = new KeyIndexes(context);
  }

  /** A page of a key's history. Without a record, it waits for one up to `maxWaitMs`, or until the signal. */
  async read(
    caller: Caller,
    target: KeyPartition,
    request: KeyReadRequest,
    signal?: CancelSignal,
  ): Promise<KeyReadResult> {
    const { waiting, clock } = this.#context;
    const untilMs = waiting.after(Math.min(request.maxWaitMs, fetchWaitMsMax));
    try {
      for (;;) {
        const { indexed, waiters } = await this.#replicaFor(caller, 'read', target);
        const { partition } = indexed;
        if (request.startOffset > partition.log.endOffset) await this.#refuseFutureOffset(partition);
        if (request.confirmsLeader === true && !(await this.#stillLeads(partition, partition.leaderEpoch)))
          throw new KeyRefusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        const index = await indexed.caughtUp();
        const page = await this.#withinReadBudget(index, () => readKey(index, request));
        if (page.records.length > 0 || clock.monotonicMs() >= untilMs || signal?.aborted === true)
          return { kind: 'page', ...page, logStartOffset: partition.records.startOffset };
        const key = keyHashOf(request.key);
        const { blockingProducerId: producerId, endOffset } = page;
        const isBlocked = (): boolean =>
          producerId !== undefined &&
          partition.log.producers.isUndecided(producerId, endOffset, partition.highWatermark);
        const isUnchanged = page.isBlocked ? isBlocked() : index.isUnchangedSince(key, endOffset);
        if (isUnchanged && partition.isLeader)
          await this.#wait(untilMs, signal, (wake) =>
            waiters.add(index, page.isBlocked ? 'transaction' : key.hash, { wake, isBlocked }),
          );
      }
    } catch (error) {
      return failureOf(error);
    }
  }

  /** One result for each append. They are independent of each other. */
  async append(caller: Caller, target: KeyPartition, appends: readonly KeyAppend[]): Promise<KeyAppendResult[]> {
    try {
      checkTransactions(this.#context, caller, appends);
      const replica = await this.#replicaFor(caller, 'write', target);
      checkRequestSize(appends);
      const { partition } = replica.indexed;
      const { leaderEpoch, mode } = partition;
      // A conflict would tell the writer to read and try again, which cannot succeed on a mirror.
      if (mode.kind === 'mirror') throw new KeyRefusal(ErrorCode.POLICY_VIOLATION, mode.whyReadOnly);
      const index = await replica.indexed.caughtUp();
      const results = await Promise.all(appends.map((append) => this.#appendOne(replica, index, append)));
      if (results.every(({ kind }) => kind !== 'conflict') || (await this.#stillLeads(partition, leaderEpoch)))
        return results;
      return results.map((result) =>
        result.kind === 'conflict' ? keyFailure(ErrorCode.NOT_LEADER_OR_FOLLOWER) : result,
      );
    } catch (error) {
      const failure = failureOf(error);
      return appends.map(() => failure);
    }
  }

  /**
   * Validates and performs one append. Its condition is checked again if the partition has changed meanwhile, a limited number of times.
   */
  async #appendOne(replica: KeyedReplica, first: KeyIndex, append: KeyAppend): Promise<KeyAppendResult> {
    const { indexed } = replica;
    const { transaction } = append;
    const problem = appendProblem(append);
    if (problem !== undefined) return keyFailure(ErrorCode.INVALID_REQUEST, problem);
    const refusal = termsProblem(this.#context, indexed.partition, append);
    if (refusal !== undefined) return keyFailure(refusal.code, refusal.message);
    warnOfCutWindow(this.#warnings, indexed.partition, append);
    try {
      for (let checks = 0; checks < conditionChecksMax; checks += 1) {
        const result = await (transaction === undefined
          ? this.#attempt(replica, checks === 0 ? first : await indexed.caughtUp(), append)
          : attemptInTransaction(this.#context, indexed.partition, transaction, async (pass) =>
              this.#attempt(replica, await indexed.caughtUp(), append, pass),
            ));
        if (result !== undefined) return result;
      }
      return keyFailure(
        ErrorCode.OFFSET_NOT_AVAILABLE,
        'The partition has changed during each check of the condition; try again.',
      );
    } catch (error) {
      return failureOf(error);
    }
  }

  /** Checks the condition and writes the append. Resolves with undefined if the key has changed between the two. */
  async #attempt(
    { writer }: KeyedReplica,
    index: KeyIndex,
    append: KeyAppend,
    pass?: WritePass,
  ): Promise<KeyAppendResult | undefined> {
    const key = keyHashOf(append.key);
    const checkedEnd = index.endOffset;
    const holds = holdsByIndex(index, key, append);
    const refused =
      holds === true || (await holds)
        ? undefined
        : await this.#withinReadBudget(index, () => checkByRecords(index, append));
    return refused ?? (await writer.write({ append, key, index, checkedEnd, pass }));
  }

  /** The replica with the key index that serves this request; otherwise throws a `KeyRefusal`. A life is one incarnation of a topic. */
  async #replicaFor(caller: Caller, operation: 'read' | 'write', target: KeyPartition): Promise<KeyedReplica> {
    const { admission, metadata, isSilent } = this.#context;
    const { partition, error, message } = findPermitted(this.#context, caller, operation, target);
    if (error === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      throw new KeyRefusal(error, topicDenial(admission, caller, operation, target.topic).message);
    if (partition === undefined) throw new KeyRefusal(error, message);
    // A restore of the whole cluster keeps the id of the topic.
    const lifeId = metadata.image().topics.get(partition.topicId)?.life?.id ?? partition.topicId;
    if ((target.lifeId ?? lifeId) !== lifeId)
      throw new KeyRefusal(
        ErrorCode.UNKNOWN_TOPIC_ID,
        'The topic is in another life; read its metadata, and check the position.',
      );
    // The client may have switched the index on through another node a moment ago.
    const isConfigKnown = this.indexes.of(partition) !== undefined || (await metadata.caughtUp());
    const epochError = partition.checkEpoch(target.currentLeaderEpoch);
    if (epochError !== ErrorCode.NONE) throw new KeyRefusal(epochError);
    if (!isConfigKnown || (isSilent() && partition.state.replicas.length > 1))
      throw new KeyRefusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const replica = this.indexes.of(partition);
    if (replica === undefined)
      throw new KeyRefusal(
        ErrorCode.INVALID_CONFIG,
        `Topic ${partition.topicName} has no index by key; set its config key.index.enable=true.`,
      );
    if (!partition.knowsCommitted) throw new KeyRefusal(ErrorCode.OFFSET_NOT_AVAILABLE);
    return replica;
  }

  /**
   * A replaced leader can commit nothing, but it could refuse a writer that expects offset 12 from its successor, because its own log
   * ends at 10. So a refusal counts only if the metadata confirms the leader afterwards.
   */
  async #stillLeads(partition: Partition, leaderEpoch: number): Promise<boolean> {
    const { metadata } = this.#context;
    if (partition.state.replicas.length > 1 && !(await metadata.caughtUp())) return false;
    return partitionOf(metadata.image(), partition.topicId, partition.index)?.leaderEpoch === leaderEpoch;
  }

  async #refuseFutureOffset(partition: Partition): Promise<never> {
    const message = `The position lies beyond the end of the partition at ${partition.log.endOffset}. If the topic was restored or created again, read the key from its beginning.`;
    if (await this.#stillLeads(partition, partition.leaderEpoch))
      throw new KeyRefusal(ErrorCode.OFFSET_OUT_OF_RANGE, message);
    throw new KeyRefusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  #withinReadBudget<Result>({ source }: KeyIndex, read: () => Promise<Result>): Promise<Result> {
    return this.#reads[source.records === source.log ? 'local' : 'tiered'].use(1, read);
  }

  #wait(atMs: number, signal: CancelSignal | undefined, subscribe: (wake: () => void) => Cancel): Promise<void> {
    const { waiting } = this.#context;
    if (!waiting.takesReads)
      throw new KeyRefusal(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        'The node is stopping, or too many reads wait on it; try again shortly.',
      );
    return new Promise((resolve) => {
      const wake = (): void => {
        unsubscribe();
        waiting.leave(deadline);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const deadline = { atMs, heapIndex: -1, expire: wake, wakeNow: wake };
      const unsubscribe = subscribe(wake);
      waiting.enter(deadline);
      signal?.addEventListener('abort', wake);
    });
  }
}
