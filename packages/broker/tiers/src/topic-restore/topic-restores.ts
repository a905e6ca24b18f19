import { type BrokerId, backoffMs, chanceOf, messageOf, type TopicId } from '@ottla/base';
import {
  type AdvanceTopicRestore,
  hasCapability,
  isRestoring,
  type MetadataImage,
  type TopicRestore,
  type TopicState,
  topicByName,
} from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { peerBackupService, type RestoredTopic } from '@ottla/rpc';
import { offsetsTopicName, restoreSchedules } from '@ottla/services';
import { isLost } from '../bucket/bucket.ts';
import type { StorageContext } from '../context.ts';
import { failurePauseMsMax, failurePauseMsMin, filledPartitionsMax } from '../limits.ts';
import { readOpenPoint } from '../restore/open-point.ts';
import { PartitionFiller } from './partition-filler.ts';
import { PointReader } from './point-reader.ts';
import { restoreGroups } from './restore-groups.ts';

type Restored = TopicState & { readonly restore: TopicRestore };
type FindPartition = (topicId: TopicId, index: number) => Partition | undefined;

/** An open step of a restore, which the leader of a partition must do. */
interface Step extends Pick<AdvanceTopicRestore, 'list' | 'partition'> {
  /** The topic with that partition. */
  readonly of: TopicState;
}

/** The attempts of this node at one step. */
interface Attempts {
  isRunning: boolean;
  /** The failures since the last progress. */
  failures: number;
  retryAtMs: number;
  problem: string;
  copiedOffsets: number;
}

interface Work {
  readonly reader: PointReader;
  /** By `nameOf`. */
  readonly attempts: Map<string, Attempts>;
}

/** Does the open steps of restores for which this node is the leader. All that must outlast a process is in the metadata and the logs. */
export class TopicRestores {
  readonly #context: StorageContext;
  readonly #findPartition: FindPartition;
  /** The state of each unfinished restore, by the id of its new topic. */
  readonly #work = new Map<TopicId, Work>();
  #topicsCache: { readonly of: MetadataImage['topics']; readonly topics: readonly Restored[] } | undefined;
  /** The number of running attempts; at most `filledPartitionsMax`. */
  #running = 0;

  constructor(context: StorageContext, findPartition: FindPartition) {
    this.#context = context;
    this.#findPartition = findPartition;
    context.server.handle(peerBackupService.describeOwnRestore, ({ topicId }) => {
      const topic = this.#topics.find(({ id }) => id === topicId);
      const own = (topic === undefined ? [] : this.#steps(topic))
        .filter((step) => leaderOf(step) === context.nodeId)
        .flatMap((step) => this.#work.get(topicId as TopicId)?.attempts.get(nameOf(step)) ?? []);
      const copiedOffsets = own.reduce((sum, one) => sum + one.copiedOffsets, 0);
      // A single failure is normal, for example when a leader changes.
      return Promise.resolve({ copiedOffsets, problem: own.find(({ failures }) => failures > 1)?.problem ?? '' });
    });
  }

  runDueWork(): void {
    const unfinished = this.#context.bucket.isClosed ? [] : this.#topics.filter(isRestoring);
    for (const id of this.#work.keys()) if (!unfinished.some((topic) => topic.id === id)) this.#work.delete(id);
    for (const topic of unfinished)
      for (const step of this.#steps(topic)) {
        if (this.#running === filledPartitionsMax) return;
        const partition = this.#findPartition(step.of.id, step.partition);
        if (partition?.isLeader === true) void this.#attempt(topic, step, partition);
      }
  }

  /** All topics that come from a point, also finished ones. */
  describe(): Promise<RestoredTopic[]> {
    return Promise.all(this.#topics.map((topic) => this.#describe(topic)));
  }

  get #topics(): readonly Restored[] {
    const { topics } = this.#context.metadata.image();
    if (this.#topicsCache?.of !== topics)
      this.#topicsCache = {
        of: topics,
        topics: [...topics.values()].filter((one): one is Restored => one.restore !== undefined),
      };
    return this.#topicsCache.topics;
  }

  /** Groups come first, because their consumers get no offsets of any topic while they wait. */
  #steps(topic: Restored): Step[] {
    const { coordinators, partitions } = topic.restore;
    const offsets = topicByName(this.#context.metadata.image(), offsetsTopicName);
    if (coordinators.length > 0 && offsets !== undefined)
      return coordinators.map((partition) => ({ list: 'coordinators', partition, of: offsets }));
    return partitions.map((partition) => ({ list: 'partitions', partition, of: topic }));
  }

  async #attempt(topic: Restored, step: Step, led: Partition): Promise<void> {
    const context = this.#context;
    const { list, partition } = step;
    const work = this.#work.get(topic.id) ?? {
      reader: new PointReader(context, topic.restore.source),
      attempts: new Map<string, Attempts>(),
    };
    const attempts = work.attempts.get(nameOf(step)) ?? {
      isRunning: false,
      failures: 0,
      retryAtMs: 0,
      problem: '',
      copiedOffsets: 0,
    };
    if (attempts.isRunning || context.clock.monotonicMs() < attempts.retryAtMs) return;
    this.#work.set(topic.id, work);
    work.attempts.set(nameOf(step), attempts);
    const progressed = (offsets: number): void => {
      attempts.copiedOffsets = offsets;
      attempts.failures = 0;
    };
    attempts.isRunning = true;
    this.#running += 1;
    try {
      if (list === 'partitions' && partition === 0 && needsSchedules(context.metadata.image(), topic))
        await restoreSchedules(
          context,
          (await readOpenPoint(context.bucket, topic.restore.source.pointId)).image,
          topic,
        );
      const counts = await (list === 'coordinators'
        ? restoreGroups(context, work.reader, topic, partition)
        : new PartitionFiller(context, led).fill(work.reader, progressed));
      const result = await context.metadata.submit({
        kind: 'advanceTopicRestore',
        topicId: topic.id,
        list,
        partition,
        counts,
      });
      if (result.kind !== 'committed') throw new Error(result.outcome.message);
    } catch (error) {
      const advice = isLost(error)
        ? '; put the object back, restore another --point with --replace, or give the lost offsets up with --replace --skip-lost'
        : '';
      attempts.problem = `${nameOf(step)}: ${messageOf(error)}${advice}`;
      attempts.failures += 1;
      if (attempts.failures > 1 && !context.bucket.isClosed)
        context.problems.warn('topic.restore', 'topic.restore.delayed', {
          topic: topic.name,
          reason: attempts.problem,
        });
    }
    attempts.retryAtMs =
      context.clock.monotonicMs() +
      backoffMs(
        { firstMs: failurePauseMsMin, maxMs: failurePauseMsMax },
        attempts.failures + 1,
        chanceOf(context.randomness),
      );
    attempts.isRunning = false;
    this.#running -= 1;
    this.runDueWork();
  }

  async #describe(topic: Restored): Promise<RestoredTopic> {
    const { source, counts } = topic.restore;
    const leaders = new Map(this.#steps(topic).map((step) => [leaderOf(step), step]));
    const reports = await Promise.all(
      [...leaders].map(async ([leader, step]) => {
        const report =
          leader < 0
            ? undefined
            : await this.#context.peers.call(leader, peerBackupService.describeOwnRestore, { topicId: topic.id });
        return report ?? { copiedOffsets: 0, problem: `${nameOf(step)} has no leader that answers` };
      }),
    );
    return {
      topic: topic.name,
      topicId: topic.id,
      sourceTopic: source.name,
      pointId: source.pointId,
      takenAtMs: source.takenAtMs,
      finished: !isRestoring(topic),
      offsets: source.offsets,
      copiedOffsets: reports.reduce((sum, { copiedOffsets }) => sum + copiedOffsets, counts.offsets),
      skipped: source.skipped,
      markers: counts.markers,
      groups: counts.groups,
      skippedGroups: counts.skippedGroups,
      problem: reports.find(({ problem }) => problem !== '')?.problem ?? '',
    };
  }
}

/**
 * Whether the topic's job schedules are restored too. Not under another name, and not if the replaced topic still had the point's history:
 * a schedule that it lacks was then deleted on purpose.
 */
function needsSchedules(image: MetadataImage, { name, restore: { source, replaced } }: Restored): boolean {
  return hasCapability(image, 'restoredQueues') && name === source.name && (replaced?.endOffsets.length ?? 0) === 0;
}

function leaderOf({ of, partition }: Step): BrokerId {
  return of.partitions[partition]?.leader ?? (-1 as BrokerId);
}

function nameOf({ of, partition }: Step): string {
  return `partition ${partition} of ${of.name}`;
}
