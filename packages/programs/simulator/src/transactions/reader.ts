/** Reads partitions from their beginning with `read_committed`, and drops aborted records as Kafka's clients do. */
import { ErrorCode } from '@ottla/base';
import type { FetchResponsePartitionData } from '@ottla/kafka-protocol';
import { batchEndOffset, batchIsControl, batchProducerId, forEachBatch, readRecords } from '@ottla/record-batch';
import type { PartitionKey, PolledRecord } from '../history/operations.ts';
import { blockedMsMax } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Context } from '../workload/surroundings.ts';
import { readCall, stableOffsetsCall } from './calls.ts';
import { Courier } from './courier.ts';
import type { TransactionHistory } from './history.ts';
import { copiersGroup, copiesTopic, keysOf, ledgerTopic } from './topics.ts';

const keys: readonly PartitionKey[] = [...keysOf(ledgerTopic), ...keysOf(copiesTopic)];
const decoder = new TextDecoder();
const idlePauseMs = 200;

export class CommittedReader extends BaseActor {
  readonly #history: TransactionHistory;
  readonly #courier: Courier = new Courier(this, 'none');
  readonly #positions = new Map<PartitionKey, number>();
  readonly #records = new Map<PartitionKey, PolledRecord[]>(keys.map((key) => [key, []]));

  constructor(name: string, context: Context, history: TransactionHistory) {
    super(name, context);
    this.#history = history;
    history.sequentialReaders.add(name);
  }

  override async run(): Promise<void> {
    await super.run();
    this.#courier.close();
  }

  override async step(): Promise<void> {
    await this.#poll(this.random.pick(keys), this.random.pick([1, 500, 50_000]));
  }

  /** Waits for the end of all transactions, and records the final state. Throws after twice `blockedMsMax`. */
  async readAll(groups: readonly string[]): Promise<void> {
    const { clock, history } = this.context;
    const untilMs = clock.monotonicMs() + 2 * blockedMsMax;
    // The last calls of the clients may still be on their way, and the first pass may see only a part of their effect.
    let quietPasses = 0;
    while (clock.monotonicMs() < untilMs) {
      const startedAt = history.moment();
      const before = [...this.#positions.values()].join();
      const reachedEnds = await Promise.all(keys.map((key) => this.#poll(key, 1_000_000)));
      // Continue at once while the reads advance, because a read from the bucket returns few batches.
      if (reachedEnds.includes(false) && before !== [...this.#positions.values()].join()) {
        quietPasses = 0;
        continue;
      }
      const [copied, ...others] = await Promise.all([copiersGroup, ...groups].map((group) => this.#offsets(group)));
      const isQuiet =
        !reachedEnds.includes(false) && !others.includes(undefined) && before === [...this.#positions.values()].join();
      quietPasses = isQuiet && copied !== undefined ? quietPasses + 1 : 0;
      if (quietPasses < 2 || copied === undefined) {
        await this.pause(idlePauseMs);
        continue;
      }
      for (const [index, group] of groups.entries())
        this.#history.offsetReads.push({
          group,
          offset: others[index]?.[0] ?? -1,
          startedAt,
          endedAt: history.moment(),
        });
      this.#history.finalStates.push({ records: this.#records, copied });
      this.#courier.close();
      this.client.close();
      return;
    }
    throw new Error(`${this.name} has not reached the end of all partitions and stable offsets of all groups`);
  }

  async #offsets(group: string): Promise<readonly number[] | undefined> {
    const reply = await this.#courier.once(['group', group], stableOffsetsCall(group));
    if (reply?.errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT)
      this.#history.blocked(`the offsets of ${group}`, this.context.clock.monotonicMs());
    return reply?.errorCode === ErrorCode.NONE ? reply.offsets : undefined;
  }

  /** Returns whether the partition is read up to its high watermark. */
  async #poll(key: PartitionKey, maxBytes: number): Promise<boolean> {
    const { clock, history } = this.context;
    const reply = await this.#courier.once(['partition', key], readCall(key, this.#positions.get(key) ?? 0, maxBytes));
    if (reply?.errorCode !== ErrorCode.NONE) return false;
    const { lastStableOffset = 0, highWatermark = 0 } = reply;
    if (lastStableOffset < highWatermark) this.#history.blocked(`${key}@${lastStableOffset}`, clock.monotonicMs());
    const records = this.#takeCommitted(key, reply);
    if (records.length > 0) {
      this.note(`${key}: ${records.map(({ value, offset }) => `${value}@${offset}`).join(' ')}`);
      this.#records.get(key)?.push(...records);
      this.#history.reads.push({ reader: this.name, key, records, endedAt: history.moment() });
    }
    return (this.#positions.get(key) ?? 0) >= highWatermark;
  }

  /**
   * Returns the committed records and moves the position. An aborted transaction lasts from its first offset to its producer's next marker.
   */
  #takeCommitted(key: PartitionKey, data: Partial<FetchResponsePartitionData>): PolledRecord[] {
    const bytes = data.records ?? new Uint8Array(0);
    const position = this.#positions.get(key) ?? 0;
    const records: PolledRecord[] = [];
    let aborted = data.abortedTransactions ?? [];
    forEachBatch(bytes, (at) => {
      const endOffset = batchEndOffset(bytes, at);
      const begun = aborted.filter(
        (one) => one.producerId === batchProducerId(bytes, at) && one.firstOffset < endOffset,
      );
      this.#positions.set(key, endOffset);
      if (batchIsControl(bytes, at)) aborted = aborted.filter((one) => !begun.includes(one));
      else if (begun.length === 0)
        for (const { offset, value } of readRecords(bytes, at, this.context.tools))
          if (offset >= position) records.push({ offset, value: decoder.decode(value ?? undefined) });
    });
    return records;
  }
}
