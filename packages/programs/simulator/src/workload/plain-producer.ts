/**
 * A producer without sequence numbers: one batch at a time, with any acks. Its retries may duplicate a batch, which is
 * allowed.
 */
import { CodecId, describeError, ErrorCode } from '@ottla/base';
import { indexOf, topicOf } from '../history/history.ts';
import type { SendOperation } from '../history/operations.ts';
import { BaseActor } from './actor.ts';
import { produceCall } from './kafka-calls.ts';
import { CallFailed } from './kafka-client.ts';
import { buildBatch, codecs, paddingMax } from './values.ts';

const acksOf = { all: -1, leader: 1, none: 0 } as const;
const attemptsMax = 4;

export class PlainProducer extends BaseActor {
  #serial = 0;
  override acknowledged = 0;

  override async step(): Promise<void> {
    const { catalog, history, swarm } = this.context;
    if (!this.isWorking() || catalog.keys.length === 0) return;
    const key = this.random.pick(catalog.keys);
    const acks = this.random.pick(swarm.plainAcks ?? (['all', 'all', 'leader', 'none'] as const));
    const count = this.random.between(1, swarm.batchRecordsMax);
    const values = Array.from({ length: count }, () => `${this.name}:${this.#serial++}`);
    const operation = history.send({ producer: this.name, key, acks, idempotent: false, values });
    // Do not retry if the topic may be compacted: a repeated batch has the same keys, so compaction would remove the first copy.
    const isOnlyOnce = swarm.compacts || swarm.administrators > 0;
    for (let attempt = 0; attempt < (isOnlyOnce ? 1 : attemptsMax) && !this.isOver(); attempt += 1) {
      if (await this.#attempt(operation)) return;
      await this.pause(this.random.between(20, 200));
    }
  }

  /** Returns true when the batch needs no further attempt. */
  async #attempt(operation: SendOperation): Promise<boolean> {
    const { key, acks, values } = operation;
    const input = { topic: topicOf(key), partition: indexOf(key), acks: acksOf[acks], records: this.#batch(values) };
    await this.client.prepare([key]);
    const leader = this.client.leaderOf(key);
    if (leader === undefined) return false;
    if (acks === 'none') {
      await leader.notify({ ...produceCall(input), read: () => undefined });
      return true;
    }
    try {
      const { responses } = await leader.call(produceCall(input));
      const result = responses[0]?.partitionResponses[0];
      if (this.isKilled || result === undefined) return true;
      return this.#handleResponse(operation, result.errorCode as ErrorCode, result.baseOffset);
    } catch (error) {
      if (error instanceof CallFailed) return false;
      throw error;
    }
  }

  #handleResponse(operation: SendOperation, code: ErrorCode, baseOffset: number): boolean {
    const [value = ''] = operation.values;
    const { name, retriable } = describeError(code);
    if (code !== ErrorCode.NONE) {
      this.client.forget(operation.key);
      this.note(`${name} for ${value} to ${operation.key}`);
      return !retriable;
    }
    operation.outcome = 'ok';
    operation.baseOffset = baseOffset;
    if (operation.acks === 'all') this.acknowledged += 1;
    this.note(`ok (${operation.acks}) ${value}+${operation.values.length} at ${operation.key}@${baseOffset}`);
    return true;
  }

  #batch(values: readonly string[]): Uint8Array {
    const { swarm, clock, tools } = this.context;
    const paddingBytes = this.random.below(paddingMax(values.length, swarm.valueBytesMax));
    const codec = swarm.compressed ? this.random.pick(codecs) : CodecId.none;
    return buildBatch({ values, paddingBytes, codec, timestampMs: clock.wallMs() }, tools);
  }
}
