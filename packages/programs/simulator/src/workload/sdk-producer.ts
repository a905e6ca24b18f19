/**
 * The producer of the SDK, over gRPC. Each record is a separate operation: the SDK batches and retries by its own
 * rules, and reports the outcome of each record.
 */

import { OttlaClientError, Producer } from '@ottla/producer';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey, SendOperation } from '../history/operations.ts';
import { BaseActor } from './actor.ts';
import type { Context } from './surroundings.ts';
import { padded, paddingMax } from './values.ts';

const codecNames = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const unsettledMax = 200;

export class SdkProducer extends BaseActor {
  readonly #producer: Producer<string, string>;
  #serial = 0;
  override acknowledged = 0;
  readonly #unsettled = new Set<SendOperation>();

  constructor(name: string, context: Context) {
    super(name, context);
    this.#producer = new Producer<string, string>({
      ...this.sdkOptions(),
      compressionType: context.swarm.compressed ? this.random.pick(codecNames) : 'none',
      lingerMs: this.random.pick([0, 5, 40]),
      batchSize: this.random.pick([500, 12_000]),
      deliveryTimeoutMs: this.random.pick([3000, 60_000]),
      allowAutoTopicCreation: false,
    });
  }

  override async step(): Promise<void> {
    const { keys } = this.context.catalog;
    if (!this.isWorking() || keys.length === 0) return;
    // Records for a deleted topic wait for their delivery timeout, as in Kafka. They must not hold back the other topics.
    if ([...this.#unsettled].filter(({ key }) => keys.includes(key)).length >= unsettledMax) return;
    const count = this.random.between(1, this.context.swarm.batchRecordsMax);
    for (let index = 0; index < count; index += 1) this.#send(this.random.pick(keys));
    await this.#producer.ready();
  }

  override closeSdk(): Promise<void> {
    return this.#producer.close(0);
  }

  #send(key: PartitionKey): void {
    const { history, swarm } = this.context;
    const value = `${this.name}:${this.#serial++}`;
    const operation = history.send({ producer: this.name, key, acks: 'all', idempotent: true, values: [value] });
    const content = padded(value, this.random.below(paddingMax(1, swarm.valueBytesMax)));
    this.#unsettled.add(operation);
    this.#producer.send({ topic: topicOf(key), partition: indexOf(key), key: value, value: content }).then(
      ({ offset }) => this.#settled(operation, offset),
      (error: unknown) => this.#failed(operation, error),
    );
  }

  #settled(operation: SendOperation, offset: number): void {
    this.#unsettled.delete(operation);
    if (this.isKilled) return;
    operation.outcome = 'ok';
    operation.baseOffset = offset;
    this.acknowledged += 1;
    this.note(`ok ${String(operation.values[0])} at ${operation.key}@${offset}`);
  }

  #failed(operation: SendOperation, error: unknown): void {
    this.#unsettled.delete(operation);
    if (!(error instanceof OttlaClientError)) throw error;
    if (!this.isKilled) this.note(`${error.code} (${error.outcome}) for ${String(operation.values[0])}`);
    if (error.outcome === 'definitelyFailed') operation.outcome = 'failed';
  }
}
