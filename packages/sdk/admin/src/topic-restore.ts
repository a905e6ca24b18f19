/** Restores one topic from a backup point. The cluster does the work; this client only begins it and waits. */
import type { Timers } from '@ottla/base';
import { flagOption, integerArgument, TimedOutError, textArgument, wait } from '@ottla/client-core';
import { type RestoredTopic, type RestoreTopicRequest, storageService } from '@ottla/rpc';
import type { Call } from './call.ts';
import { restorePollMs, restoreProblemMsMax, restoreUnseenMsMax } from './limits.ts';

export interface RestoreTopicOptions {
  /** The name of the new topic. Default: the old one. */
  readonly as?: string | undefined;
  /** The id or the name of a point. Default: the newest one that has the topic. */
  readonly point?: number | string | undefined;
  /** Whether consumer groups and queues get their positions from the point. Default: false. */
  readonly groups?: boolean | undefined;
  /** Whether an existing topic of the new name is deleted, with all its records. Default: false. */
  readonly replace?: boolean | undefined;
  /** Default: as in the point. */
  readonly replicationFactor?: number | undefined;
  /** They replace those in the point, for example `retention.ms` if the records have expired since. */
  readonly configs?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** Ends the wait, but not the restore. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((restore: TopicRestore) => void) | undefined;
}

/** A topic that comes from a backup point. */
export interface TopicRestore {
  readonly topic: string;
  readonly topicId: string;
  /** Its name in the point. */
  readonly sourceTopic: string;
  readonly point: { readonly id: number; readonly takenAt: Date };
  /** Whether clients can use the topic. */
  readonly finished: boolean;
  /** The sum of the offset ranges of its partitions. A compacted topic has fewer records. */
  readonly offsets: number;
  readonly copiedOffsets: number;
  /** The markers that were added for transactions which were open at the point: one for each partition of each. */
  readonly markers: number;
  /** The groups that have got their positions. */
  readonly groups: number;
  /** Groups whose id belongs to another kind of group by now. Nodes log them as `topic.restore.group.skipped`. */
  readonly skippedGroups: number;
  /** Why a step fails. The cluster repeats it. */
  readonly problem: string | undefined;
}

export interface RestoreTopicResult extends TopicRestore {
  /** False: an earlier request has begun this restore, and the options of that one count. */
  readonly begun: boolean;
}

export function topicRestoreOf({ pointId, takenAtMs, problem, ...restore }: RestoredTopic): TopicRestore {
  return { ...restore, point: { id: pointId, takenAt: new Date(takenAtMs) }, problem: problem || undefined };
}

export async function restoreTopic(
  call: Call,
  timers: Timers,
  topic: string,
  options: RestoreTopicOptions,
): Promise<RestoreTopicResult> {
  const { signal, onProgress } = options;
  const request = requestOf(topic, options);
  const { name } = request;
  signal?.throwIfAborted();
  const { topicId, begun } = await call(storageService.restoreTopic, request, `restore topic ${topic}`);
  let copiedOffsets = 0;
  let unseenMs = 0;
  let failingMs = 0;
  for (let polls = 0; ; polls += 1) {
    if (polls > 0) await wait(timers, restorePollMs);
    signal?.throwIfAborted();
    const { restoredTopics } = await call(storageService.describeStorage, {}, `wait for the restore of ${name}`);
    const restore = restoredTopics.map(topicRestoreOf).find((one) => one.topicId === topicId);
    unseenMs = restore === undefined ? unseenMs + restorePollMs : 0;
    if (unseenMs > restoreUnseenMsMax)
      throw new TimedOutError(`topic ${name} was deleted or replaced during its restore`);
    if (restore === undefined) continue;
    if (restore.finished) return { ...restore, begun };
    onProgress?.(restore);
    failingMs = restore.problem === undefined || restore.copiedOffsets > copiedOffsets ? 0 : failingMs + restorePollMs;
    copiedOffsets = restore.copiedOffsets;
    if (failingMs > restoreProblemMsMax)
      throw new TimedOutError(
        `the restore makes no progress: ${restore.problem}. The cluster keeps trying until you delete topic ${name}`,
      );
  }
}

function requestOf(topic: string, options: RestoreTopicOptions): RestoreTopicRequest {
  const { as = topic, point, groups = false, replace = false, replicationFactor, configs = {} } = options;
  return {
    topic: textArgument('topic', topic),
    name: textArgument('as', as),
    point: point === undefined ? '' : textArgument('point', String(point)),
    groups: flagOption('groups', groups),
    replace: flagOption('replace', replace),
    replicationFactor: replicationFactor === undefined ? 0 : integerArgument('replicationFactor', replicationFactor, 1),
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  };
}
