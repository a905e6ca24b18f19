/**
 * Carries the positions of a sink into a topic's next life: the incarnation that starts when it is restored or created again.
 * The offsets of the sink's group end with the topic, or go back with a restore,
 * while the other system keeps all that it was given. Reading a restored topic from its start would write old rows over new ones.
 *
 * A sink that stores offsets itself knows its earlier ones. For other sinks, the key `lives/NAME/TOPIC` has the offsets at the last close.
 */
import { awaitsSharedEnd, messageOf, sharedEndOffset, type TopicLife } from '@ottla/base';
import { isUnauthorized } from '@ottla/client-core';
import {
  type EarlierOffset,
  type PartitionOffset,
  RetriableError,
  type SinkTask,
  type TopicPartition,
  warn,
} from '@ottla/connect';
import { jsonOf, type Key } from '@ottla/coordination';
import { keyPathOf, keysBelow } from '../keys.ts';
import { lastWriteMsMax, missedWarningMs } from '../limits.ts';
import { type TaskRun, unlessAborted } from './task-run.ts';
import { lifeOf, rebuildCommandOf } from './topics.ts';

interface Stored {
  /** By partition: the life that was read, and an offset that the sink has at least reached in it. */
  readonly read?: Readonly<Record<number, readonly [lifeId: string, offset: number]>>;
  /** When the sink was found to have records that the life with this id lacks. */
  readonly loss?: { readonly lifeId: string; readonly atMs: number };
}

/** Where a partition continues, and whether the sink has been given records that the present life lacks. */
export function continuationOf(
  life: TopicLife,
  earlier: readonly Omit<EarlierOffset, 'topic'>[],
): { offset: number; isStale: boolean } {
  const shared = earlier.map(({ lifeId, partition, offset }) =>
    Math.min(offset, sharedEndOffset(life, lifeId, partition)),
  );
  return { offset: Math.max(0, ...shared), isStale: earlier.some(({ offset }, index) => offset !== shared[index]) };
}

export class SinkLives {
  readonly #run: TaskRun;
  readonly #sink: SinkTask;
  readonly #prefix: string;
  /** The id of each topic's life, as of its last assignment. */
  readonly #lifeIds = new Map<string, string>();
  readonly #warned = new Set<string>();

  constructor(run: TaskRun, sink: SinkTask) {
    this.#run = run;
    this.#sink = sink;
    this.#prefix = keyPathOf(run.spec.runtime.group, 'lives', run.context.connector, '');
  }

  /** The offsets of the partitions that were last read in another life. `unplaced`: those for which the sink has returned none. */
  async open(partitions: readonly TopicPartition[], unplaced: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    const keys = await keysBelow(this.#run.spec.runtime.coordination, this.#prefix);
    const exact = await this.#sink.earlierOffsets?.(unplaced);
    const starts: PartitionOffset[] = [];
    for (const topic of topicsOf(partitions)) {
      const stored = storedOf(keys.get(topic));
      const own = exact?.filter((one) => one.topic === topic);
      const numbers = unplaced.flatMap((one) => (one.topic === topic ? one.partition : []));
      this.#showLoss(topic, stored.loss);
      if (own?.length !== 0) starts.push(...(await this.#openTopic(topic, numbers, stored, own)));
    }
    return starts;
  }

  /** Stores the flushed offsets with their lives, unless the sink stores offsets itself. */
  async close(offsets: readonly PartitionOffset[]): Promise<void> {
    if (this.#sink.earlierOffsets !== undefined) return;
    const writes = topicsOf(offsets).map((topic) => {
      const lifeId = this.#lifeIds.get(topic) ?? '';
      const own = offsets.filter((one) => one.topic === topic);
      return this.#store(topic, {
        read: Object.fromEntries(own.map(({ partition, offset }) => [partition, [lifeId, offset]])),
      });
    });
    await unlessAborted(Promise.all(writes), AbortSignal.timeout(lastWriteMsMax)).catch((error: unknown) =>
      this.#run.context.logger.warn('connect.commit.failed', { reason: messageOf(error) }),
    );
  }

  async #openTopic(
    topic: string,
    partitions: readonly number[],
    stored: Stored,
    exact: readonly EarlierOffset[] | undefined,
  ): Promise<PartitionOffset[]> {
    const life = await this.#run.retrying(() => this.#lifeWithEnds(topic, partitions));
    this.#lifeIds.set(topic, life.id);
    const starts: PartitionOffset[] = [];
    const read: Record<number, [string, number]> = {};
    let { loss } = stored;
    for (const partition of partitions) {
      const [lifeId, lastOffset = 0] = stored.read?.[partition] ?? [];
      const noted = lifeId === undefined || lifeId === life.id ? [] : [{ lifeId, partition, offset: lastOffset }];
      const earlier = exact?.filter((one) => one.partition === partition) ?? noted;
      const { offset, isStale } = continuationOf(life, earlier);
      if (exact === undefined && lifeId !== life.id) read[partition] = [life.id, offset];
      if (earlier.length === 0) continue;
      starts.push({ topic, partition, offset });
      // After a crash, the sink may have come further than its key says.
      if ((isStale || exact === undefined) && loss?.lifeId !== life.id)
        loss = { lifeId: life.id, atMs: this.#run.context.clock.wallMs() };
    }
    if (loss !== stored.loss || Object.keys(read).length > 0) await this.#store(topic, { read, ...(loss && { loss }) });
    this.#showLoss(topic, loss);
    return starts;
  }

  async #lifeWithEnds(topic: string, partitions: readonly number[]): Promise<TopicLife> {
    const life = await lifeOf(this.#run.spec.runtime.admin, topic);
    const waiting = partitions.find((partition) => awaitsSharedEnd(life, partition));
    if (waiting === undefined) return life;
    throw new RetriableError(`Partition ${waiting} of ${topic} has had no leader since the cluster was restored.`);
  }

  /** Merges a change into the topic's key with compare-and-set, because other tasks write the entries of their partitions. */
  async #store(topic: string, change: Stored): Promise<void> {
    const { coordination } = this.#run.spec.runtime;
    const path = this.#prefix + topic;
    try {
      while (!this.#run.context.signal.aborted) {
        const key = await coordination.get(path);
        const old = storedOf(key);
        const value = JSON.stringify({ ...old, ...change, read: { ...old.read, ...change.read } });
        if (value === JSON.stringify(old) || (await coordination.compareAndSet(path, key, value)) !== undefined) return;
      }
    } catch (error) {
      if (!isUnauthorized(error)) throw error;
      warn(
        this.#run.context,
        `The sink cannot keep track of replaced topics. Let its user read and write the keys below ${this.#prefix}.`,
      );
    }
  }

  #showLoss(topic: string, loss: Stored['loss']): void {
    const { context, spec } = this.#run;
    const leftMs = (loss?.atMs ?? -Infinity) + missedWarningMs - context.clock.wallMs();
    if (leftMs <= 0 || this.#warned.has(topic)) return;
    this.#warned.add(topic);
    const command = rebuildCommandOf(spec.runtime, spec.pipeline, topic);
    const remedy =
      command === undefined ? 'Remove them there if they should go.' : `To make its table equal again, run: ${command}`;
    const end = warn(
      context,
      `The topic ${topic} was deleted or replaced, and the sink may have written records that it now lacks. The sink goes on with the new records. ${remedy}`,
    );
    void context.sleep(leftMs).then(() => {
      this.#warned.delete(topic);
      if (!context.signal.aborted) end();
    });
  }
}

function storedOf(key: Key | undefined): Stored {
  return key === undefined ? {} : (jsonOf(key) as Stored);
}

function topicsOf(partitions: readonly TopicPartition[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))];
}
