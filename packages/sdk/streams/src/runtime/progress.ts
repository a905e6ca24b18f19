/** Waits until the application, with all its instances, has committed the results of some records. */
import { pollUntil } from '@ottla/base';
import { ClosedError } from '@ottla/client-core';
import { Consumer, type PartitionPosition, partitionKey, type TopicPartition } from '@ottla/consumer';
import type { Source } from '../graph/graph.ts';
import { progressCheckMs } from '../limits.ts';
import type { Snapshot } from '../order/order-board.ts';
import { TimeBoard } from '../time/time-board.ts';
import { type InstanceParts, persistently } from './parts.ts';
import { type Layout, partitionsOf } from './topics.ts';

export class Progress {
  readonly #parts: InstanceParts;
  /** It only reads committed offsets, and is no member. */
  readonly #consumer: Consumer;
  readonly #boards = new WeakMap<Layout, TimeBoard>();

  constructor(parts: InstanceParts) {
    this.#parts = parts;
    const { client, applicationId } = parts.settings;
    this.#consumer = new Consumer({ ...client, groupId: applicationId, enableAutoCommit: false });
  }

  /** For the records below these positions, and for all that they have caused in repartition topics. */
  async passed(positions: readonly PartitionPosition[], layout: Layout, signal?: AbortSignal): Promise<void> {
    const { plan } = this.#parts;
    for (let wanted = positions; wanted.length > 0;) {
      const next = plan.topicsAfter(wanted.map(({ topic }) => topic));
      await this.poll(signal, async () => {
        const committed = await persistently(this.#parts, () => this.#consumer.committed(wanted));
        wanted = wanted.filter(({ offset }, index) => (committed[index]?.offset ?? 0) < offset);
        return wanted.length === 0;
      });
      wanted = await this.#ends(next, layout);
    }
  }

  /** For all records that the input topics have now. */
  async drained(layout: Layout, signal?: AbortSignal): Promise<void> {
    await this.passed(await this.#ends(this.#parts.plan.inputs('external'), layout), layout, signal);
  }

  /** For all records that these partitions have now. */
  async caughtUp(partitions: readonly TopicPartition[], layout: Layout): Promise<void> {
    await this.passed(await this.#endsOf(partitions), layout);
  }

  /** Like `drained`, and for the results that the times of those records make due. It stops waiting for them when more input comes. */
  async settled(layout: Layout, signal?: AbortSignal): Promise<void> {
    const { platform, settings } = this.#parts;
    await this.drained(layout, signal);
    if (!layout.times.hasDueResults || settings.partitionIdleMs === Infinity) return;
    let firstEnds: string | undefined;
    const outcome = await this.poll(signal, async () => {
      const askedMs = platform.clock.monotonicMs();
      const snapshot = await persistently(this.#parts, () => this.snapshot(layout));
      const ends = [...snapshot]
        .flatMap(([{ topic }, all]) => (topic.isInternal ? [] : all.map(({ endOffset }) => endOffset)))
        .join();
      firstEnds ??= ends;
      if (ends !== firstEnds) return 'moreInput';
      return this.boardOf(layout).isSettled(snapshot, askedMs) && 'settled';
    });
    if (outcome === 'settled') await this.drained(layout, signal);
  }

  /** Like `pollUntil`, but it rejects after an abort, or when the application closes. */
  poll<Result>(signal: AbortSignal | undefined, check: () => Promise<Result | false>): Promise<Result> {
    return pollUntil<Result>(this.#parts.platform, { intervalMs: progressCheckMs }, () => {
      signal?.throwIfAborted();
      if (this.#parts.isClosing())
        throw new ClosedError('the application was closed while a call waited for its progress');
      return check();
    });
  }

  /** It remembers since when each partition is quiet. */
  boardOf(layout: Layout): TimeBoard {
    const { partitionIdleMs } = this.#parts.settings;
    return this.#boards.getOrInsertComputed(layout, () => new TimeBoard(layout.times, partitionIdleMs));
  }

  /** The committed offsets of the inputs that decide event time, and after them their ends. It waits for no open transaction. */
  async snapshot(layout: Layout, inputs: ReadonlySet<Source> = layout.times.tracked): Promise<Snapshot> {
    const { plan, admin } = this.#parts;
    const sources = [...inputs];
    const [group] = await admin.describeGroups([plan.applicationId], { lag: false });
    const committed = new Map(group?.offsets.map((offset) => [partitionKey(offset), offset]));
    const ends = await this.#ends(
      sources.map(({ topic }) => plan.topicOf(topic)),
      layout,
    );
    const endOffsets = new Map(ends.map((end) => [partitionKey(end), end.offset]));
    return new Map(
      sources.map((source) => [
        source,
        partitionsOf([plan.topicOf(source.topic)], layout)
          .map(partitionKey)
          .map((key) => {
            const { offset = 0, metadata = '' } = committed.get(key) ?? {};
            return { offset, metadata, endOffset: endOffsets.get(key) ?? Infinity };
          }),
      ]),
    );
  }

  /** Whether any input has a committed offset. */
  async hasBegun(layout: Layout): Promise<boolean> {
    const { plan, admin } = this.#parts;
    const inputs = plan.inputs('all');
    // `committed` waits for open transactions. After a crash, one of them may be that of this instance, which aborts it only when it
    // joins. The description does not wait. It fails for a new group, and `committed` then decides.
    const [group] = await admin.describeGroups([plan.applicationId], { lag: false }).catch(() => []);
    if (group?.offsets.some(({ topic, offset }) => offset >= 0 && inputs.includes(topic)) === true) return true;
    const committed = await this.#consumer.committed(partitionsOf(inputs, layout));
    return committed.some((offset) => offset !== undefined);
  }

  close(): Promise<void> {
    return this.#consumer.close();
  }

  async #ends(topics: readonly string[], layout: Layout): Promise<readonly PartitionPosition[]> {
    const partitions = partitionsOf(topics, layout);
    return partitions.length === 0 ? [] : this.#endsOf(partitions);
  }

  #endsOf(partitions: readonly TopicPartition[]): Promise<readonly PartitionPosition[]> {
    return persistently(this.#parts, () => this.#parts.admin.listOffsets(partitions, 'latest'));
  }
}
