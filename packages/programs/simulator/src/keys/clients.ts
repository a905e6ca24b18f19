/** Clients of the SDKs that compete for a few keys. */
import { messageOf } from '@ottla/base';
import { KeyedTopic, OttlaClientError, partitionOfKey } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import { BaseActor } from '../workload/actor.ts';
import { type Context, sdkOptionsOf } from '../workload/surroundings.ts';
import { eventsTopic, type KeyEvent, type KeyHistory, keyNames, type SeenRecord, statesTopic } from './history.ts';
import { type ConnectionOptions, recordedAppend } from './operations.ts';

export function connectionOf(name: string, context: Context): ConnectionOptions {
  return { ...sdkOptionsOf(name, context, context.randomness.stream(`${name}-sdk`)), requestTimeoutMs: 1500 };
}

/** Appends with conditions, reads histories, and follows one key. */
export class KeyClient extends BaseActor {
  readonly #history: KeyHistory;
  readonly #topic: string;
  readonly #keyed: KeyedTopic<KeyEvent>;
  #serial = 0;
  override acknowledged = 0;

  constructor(name: string, context: Context, history: KeyHistory, topic: string) {
    super(name, context);
    this.#history = history;
    this.#topic = topic;
    const placement = this.random.chance(0.7) ? { partitioner: partitionOfKey } : {};
    this.#keyed = new KeyedTopic(topic, {
      ...connectionOf(name, context),
      ...placement,
      timeoutMs: this.random.pick([2000, 10_000]),
    });
  }

  override closeSdk(): Promise<void> {
    return this.#keyed.close(0);
  }

  override async run(): Promise<void> {
    await Promise.all([this.#follow(this.random.pick(keyNames)), super.run()]);
  }

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    const key = this.random.pick(keyNames);
    if (this.random.chance(0.1)) void this.#read(key).catch((error: unknown) => this.#failed(error));
    await Promise.all([this.#append(key), this.#append(this.random.pick(keyNames))]);
  }

  async #append(key: string): Promise<void> {
    const keyState = this.#history.of(this.#topic, key);
    const expected = this.random.chance(0.05) ? -1 : keyState.position;
    const event = { write: `${this.name}:${this.#serial++}`, parts: this.random.pick([1, 1, 3]), expected };
    try {
      const result = await recordedAppend(this.#keyed, key, keyState, event);
      if (result !== 'conflict') this.acknowledged += 1;
      this.context.history.tally.add(result);
      this.note(`${result}: ${event.write} of ${key} after ${expected}`);
    } catch (error) {
      this.#failed(error);
    }
  }

  async #read(key: string): Promise<void> {
    const keyState = this.#history.of(this.#topic, key);
    const backwards = this.random.chance(0.5);
    const records = await Array.fromAsync(this.#keyed.history(key, { backwards }));
    for (const record of records) keyState.saw(record);
    keyState.reads.push(backwards ? records.reverse() : records);
  }

  async #follow(key: string): Promise<void> {
    const keyState = this.#history.of(this.#topic, key);
    const records: SeenRecord[] = [];
    keyState.reads.push(records);
    while (!this.isOver()) {
      try {
        for await (const record of this.#keyed.follow(key, { after: records.at(-1)?.position })) {
          keyState.saw(record);
          records.push(record);
          this.context.history.tally.add('followed record');
        }
      } catch (error) {
        this.#failed(error);
      }
      await this.pause(200);
    }
  }

  /**
   * Reports any error as a violation, except a timeout, a closed client, and two refusals. INVALID_CONFIG: the index is switched on after
   * the clients have begun. INVALID_TIMESTAMP: two clock jumps can put a record more than an hour ahead of its broker.
   */
  #failed(error: unknown): void {
    this.note(messageOf(error));
    const isExpected =
      error instanceof OttlaClientError &&
      (['timedOut', 'closed'].includes(error.code as string) ||
        ['INVALID_CONFIG', 'INVALID_TIMESTAMP'].includes(error.kafkaError ?? ''));
    if (!isExpected) this.#history.report('key-error', `${this.name}: ${messageOf(error)}`);
  }
}

/** Writes the same keys without conditions, in transactions or without them. */
export class KeyProducer extends BaseActor {
  readonly #history: KeyHistory;
  readonly #producer: Producer;
  readonly #isTransactional: boolean;
  #serial = 0;

  constructor(name: string, context: Context, history: KeyHistory, isTransactional: boolean) {
    super(name, context);
    this.#history = history;
    this.#isTransactional = isTransactional;
    this.#producer = new Producer({
      ...connectionOf(name, context),
      ...(isTransactional ? { transactionalId: 'keys', transactionTimeoutMs: 3000 } : {}),
      compressionType: context.swarm.compressed ? 'gzip' : 'none',
      deliveryTimeoutMs: 3000,
      allowAutoTopicCreation: false,
    });
  }

  override closeSdk(): Promise<void> {
    return this.#producer.close(0);
  }

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    const topic = this.random.pick([eventsTopic, statesTopic]);
    const key = this.random.pick(keyNames);
    const keyState = this.#history.of(topic, key);
    const value = { write: `${this.name}:${this.#serial++}`, part: 0, parts: 1 };
    const record = { topic, key, value: JSON.stringify(value) };
    if (!this.#isTransactional) {
      const { offset } = await this.#producer.send(record);
      if (offset >= 0) keyState.saw({ position: offset, value });
      return;
    }
    const aborts = this.random.chance(0.5);
    if (aborts) keyState.failed.add(value.write);
    await this.pause(300);
    const { offset } = await this.#producer.transaction(async (transaction) => {
      const sent = await transaction.send(record);
      if (aborts) throw new Error(`${value.write} is aborted`);
      return sent;
    });
    if (offset >= 0) keyState.saw({ position: offset, value });
  }
}
