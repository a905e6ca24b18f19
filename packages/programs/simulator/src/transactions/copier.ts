/** Copies the `ledger` topic exactly once with the SDK. It reads as a group member, and commits its offsets in its transactions. */

import { Consumer, serdes } from '@ottla/consumer';
import { Producer, ProducerFencedError } from '@ottla/producer';
import { partitionKey } from '../history/history.ts';
import { groupSessionMs, transactionTimeoutMs } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Context } from '../workload/surroundings.ts';
import type { TransactionHistory } from './history.ts';
import { copiersGroup, copiesTopic, ledgerTopic } from './topics.ts';

interface Pair {
  readonly consumer: Consumer<string | null, string | null>;
  readonly producer: Producer<string, string>;
  isReady: boolean;
}

export class Copier extends BaseActor {
  readonly #history: TransactionHistory;
  readonly #transactionalId: string;
  #pair: Pair | undefined;
  #pairs = 0;
  override acknowledged = 0;

  constructor(name: string, context: Context, role: { history: TransactionHistory; transactionalId: string }) {
    super(name, context);
    this.#history = role.history;
    this.#transactionalId = role.transactionalId;
  }

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    this.#pair ??= this.#open();
    try {
      await this.#copy(this.#pair);
    } catch (error) {
      // A late call of its killed predecessor has taken the transactional id, so start again with new clients.
      if (error instanceof ProducerFencedError) await this.closeSdk();
      throw error;
    }
  }

  async #copy(pair: Pair): Promise<void> {
    const { consumer, producer } = pair;
    const { history } = this.context;
    if (!pair.isReady) await producer.initTransactions();
    pair.isReady = true;
    const records = await consumer.poll(300);
    if (records.length === 0) return;
    for (const { topic, partition, offset, value } of records) {
      const read = { key: partitionKey(topic, partition), records: [{ offset, value: value ?? '' }] };
      this.#history.reads.push({ ...read, reader: this.name, endedAt: history.moment() });
    }
    this.note(`copies ${records.map(({ value }) => value).join(' ')}`);
    await producer.transaction(async (transaction) => {
      const copies = records.map(({ partition, value }) => ({
        topic: copiesTopic,
        partition,
        key: value ?? '',
        value: value ?? '',
      }));
      await Promise.all([transaction.sendOffsets(consumer), transaction.sendMany(copies)]);
      // Sometimes pause for so long that the transaction times out, or that its partitions get another owner.
      if (this.random.chance(0.04)) await this.pause(this.random.between(1, 2 * transactionTimeoutMs));
      if (this.random.chance(0.2)) throw new Error('the copier aborts');
    });
    this.acknowledged += 1;
    history.tally.add('commit of a copier');
  }

  #open(): Pair {
    this.#pairs += 1;
    const common = this.sdkOptions(`sdk-${this.#pairs}`);
    const consumer = new Consumer<string | null, string | null>({
      ...common,
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      groupId: copiersGroup,
      sessionTimeoutMs: 2 * groupSessionMs,
      enableAutoCommit: false,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      maxPollRecords: this.random.pick([5, 500]),
    });
    consumer.subscribe([ledgerTopic]);
    const producer = new Producer<string, string>({
      ...common,
      transactionalId: this.#transactionalId,
      transactionTimeoutMs,
      deliveryTimeoutMs: this.random.pick([3000, 20_000]),
    });
    return { consumer, producer, isReady: false };
  }

  override async closeSdk(): Promise<void> {
    const pair = this.#pair;
    this.#pair = undefined;
    await Promise.all([pair?.producer.close(0), pair?.consumer.close()]);
  }
}
