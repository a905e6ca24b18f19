/** Small histories written by hand, for tests of the checkers. */
import { noTopicId } from '@ottla/base';
import { History } from '../src/history/history.ts';
import type { PolledRecord, SendOperation } from '../src/history/operations.ts';

export const key = 'topic/0';

/** A history with helper functions that add operations. */
export class Script {
  readonly history = new History();

  /** An acknowledged send. */
  ok(values: readonly string[], baseOffset: number, more: Partial<SendOperation> = {}): this {
    this.send(values, { ...more, outcome: 'ok', baseOffset });
    return this;
  }

  /** A send with an unknown outcome, unless `more` sets it. */
  send(values: readonly string[], more: Partial<SendOperation> = {}): this {
    const operation = this.history.send({ producer: 'p', key, acks: 'all', idempotent: true, values, ...more });
    Object.assign(operation, more);
    return this;
  }

  /** A response to a reader: `a b c` at offsets from `position` on. */
  poll(position: number, values: readonly string[], more: Partial<Parameters<History['poll']>[0]> = {}): this {
    const records: PolledRecord[] = values.map((value, index) => ({ offset: position + index, value }));
    this.history.poll({
      consumer: 'c',
      assignment: 1,
      key,
      position,
      records,
      logStart: 0,
      highWatermark: 100,
      finalRead: 0,
      ...more,
    });
    return this;
  }

  /** A member of a group has committed this offset, or has read it. Operations that overlap have the same `during`. */
  offset(kind: 'committed' | 'read', offset: number, during?: number): this {
    const startedAt = during ?? this.history.moment();
    this.history.offsets.push({ kind, member: 'm', key, offset, startedAt, endedAt: this.history.moment() });
    return this;
  }

  /** A topic with one acknowledged value was deleted and created again, and then read: these values from offset 0 on. */
  recreated(acknowledged: string, found: readonly string[]): this {
    this.history.topicLives.push({
      name: 'again',
      topicId: noTopicId,
      sent: [acknowledged],
      acknowledged: new Map([[0, acknowledged]]),
      found: found.map((value, offset) => ({ offset, value })),
    });
    return this;
  }

  /** A new client read these values from offset 0 to the end. */
  final(values: readonly string[], more: Partial<Parameters<History['poll']>[0]> = {}): this {
    this.history.finalReads += 1;
    const finalRead = this.history.finalReads;
    return this.poll(0, values, { consumer: `final-${finalRead}`, finalRead, highWatermark: values.length, ...more });
  }
}
