/** Waits until the application, with all its instances, has committed the results of some records. */
import { ClosedError, wait } from '@ottla/client-core';
import { Consumer, type PartitionPosition } from '@ottla/consumer';
import { progressCheckMs } from '../limits.ts';
import { type InstanceParts, persistently } from './parts.ts';
import { type Layout, partitionsOf } from './topics.ts';

export class Progress {
  readonly #parts: InstanceParts;
  /** It only reads committed offsets, and is no member. */
  readonly #consumer: Consumer;

  constructor(parts: InstanceParts) {
    this.#parts = parts;
    const { client, applicationId } = parts.settings;
    this.#consumer = new Consumer({ ...client, groupId: applicationId, enableAutoCommit: false });
  }

  /** For the records below these positions, and for all that they have caused in repartition topics. */
  async passed(positions: readonly PartitionPosition[], layout: Layout, signal?: AbortSignal): Promise<void> {
    const { plan, platform, isClosing } = this.#parts;
    for (let wanted = positions; wanted.length > 0; ) {
      const next = plan.topicsAfter(wanted.map(({ topic }) => topic));
      for (;;) {
        signal?.throwIfAborted();
        if (isClosing()) throw new ClosedError('the application was closed while a call waited for its progress');
        const committed = await persistently(this.#parts, () => this.#consumer.committed(wanted));
        wanted = wanted.filter(({ offset }, index) => (committed[index]?.offset ?? 0) < offset);
        if (wanted.length === 0) break;
        await wait(platform.timers, progressCheckMs);
      }
      wanted = await this.#ends(next, layout);
    }
  }

  /** For all records that the input topics have now. */
  async drained(layout: Layout, signal?: AbortSignal): Promise<void> {
    await this.passed(await this.#ends(this.#parts.plan.inputs('external'), layout), layout, signal);
  }

  /** Whether any input has a committed offset. */
  async hasBegun(layout: Layout): Promise<boolean> {
    const committed = await this.#consumer.committed(partitionsOf(this.#parts.plan.inputs('all'), layout));
    return committed.some((offset) => offset !== undefined);
  }

  close(): Promise<void> {
    return this.#consumer.close();
  }

  async #ends(topics: readonly string[], layout: Layout): Promise<readonly PartitionPosition[]> {
    const places = partitionsOf(topics, layout);
    return places.length === 0 ? [] : persistently(this.#parts, () => this.#parts.admin.listOffsets(places, 'latest'));
  }
}
