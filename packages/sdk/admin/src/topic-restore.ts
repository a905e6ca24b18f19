/** Restores one topic from a backup point. The cluster does the work; this client only begins it and waits. */
import type { Timers } from '@ottla/base';
import { flagOption, integerArgument, OttlaClientError, TimedOutError, textArgument, wait } from '@ottla/client-core';
import { type RestoredTopic, type RestoreTopicRequest, type RestoreTopicResponse, storageService } from '@ottla/rpc';
import type { Call } from './call.ts';
import { restorePollMs, restoreProblemMsMax, restoreRetries, restoreUnseenMsMax } from './limits.ts';

export interface RestoreTopicOptions {
  /** The name of the new topic. Default: the old one. */
  readonly as?: string | undefined;
  /** The id or the name of a point. Default: the newest one that has the topic. */
  readonly point?: number | string | undefined;
  /** Whether consumer groups and queues get their positions from the point. Default: false. */
  readonly groups?: boolean | undefined;
  /** Whether an existing topic of the new name is deleted, with all its records. Default: false. */
  readonly replace?: boolean | undefined;
  /** Whether `replace` first takes a point of the present, from which the deleted topic can be restored. Default: true. */
  readonly undo?: boolean | undefined;
  /** Whether `replace` also deletes a topic that was restored from the same point. Default: false, so a repeated call changes nothing. */
  readonly again?: boolean | undefined;
  /** Whether a partition with lost objects begins after the last of them. Default: false. */
  readonly skipLost?: boolean | undefined;
  /** Default: as in the point. */
  readonly replicationFactor?: number | undefined;
  /** They replace those in the point. With `retention.ms` or `retention.paused`, the restore does not pause the retention. */
  readonly configs?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** Ends the wait, but not a restore that has begun. */
  readonly signal?: AbortSignal | undefined;
  /** With `replace` or `skipLost`, a node reads all records before the restore begins. This gets its bytes so far, and an estimate of all. */
  readonly onCheck?: ((bytes: number, allBytes: number) => void) | undefined;
  /** Called while the point of the present is taken. A call that is repeated after an abort should name this `point`. */
  readonly onUndoPoint?: ((chosenPoint: number) => void) | undefined;
  /** Called when this call has begun the restore. A repeated call does not get these facts again. */
  readonly onBegin?: ((safeguards: RestoreSafeguards) => void) | undefined;
  /** Called repeatedly with the state of the restore. */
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
  /** The offsets that `skipLost` has given up. Those of internal topics had positions of groups, or decisions about transactions. */
  readonly skipped: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly startOffset: number;
    readonly endOffset: number;
  }[];
  /** The markers that were added for transactions which were open at the point: one for each partition of each. */
  readonly markers: number;
  /** The groups that have got their positions. */
  readonly groups: number;
  /** Groups whose id belongs to another kind of group by now. Nodes log them as `topic.restore.group.skipped`. */
  readonly skippedGroups: number;
  /** Why a step fails. The cluster repeats it. */
  readonly problem: string | undefined;
}

/** What keeps a restore from losing records. Only the call that begins the restore gets it. */
export interface RestoreSafeguards {
  /** The point that has the replaced topic. Undefined if none was replaced, if the backup is off, and with `undo: false`. */
  readonly undoPoint?: { readonly id: number; readonly takenAt: Date; readonly keptUntil: Date } | undefined;
  /** Set if records were about to expire: the retention of the topic, and the configs that were set to pause it. */
  readonly pausedRetention?:
    | { readonly retentionMs: number; readonly configs: Readonly<Record<string, string>> }
    | undefined;
  /** Sentences about the chosen point and the undo point. Absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface RestoreTopicResult extends TopicRestore, RestoreSafeguards {
  /** False: an earlier request has begun this restore, and the options of that one count. */
  readonly begun: boolean;
  /** At least this many offsets are older than `retention.ms`, and stay only with `pausedRetention`. Only the request that begins the restore counts them. */
  readonly expiredOffsets: number;
}

export function topicRestoreOf({ pointId, takenAtMs, problem, ...restore }: RestoredTopic): TopicRestore {
  return { ...restore, point: { id: pointId, takenAt: new Date(takenAtMs) }, problem: problem || undefined };
}

export async function restoreTopic(
  callOnce: Call,
  timers: Timers,
  topic: string,
  options: RestoreTopicOptions,
): Promise<RestoreTopicResult> {
  const { signal, onProgress } = options;
  const call = throughOutages(callOnce, timers, signal);
  const request = requestOf(topic, options);
  const { name } = request;
  const again = flagOption('again', options.again ?? false);
  const first = await begin(call, request, options);
  // With the id, this request can be repeated too.
  const response =
    again && !first.begun ? await begin(call, { ...request, againTopicId: first.topicId }, options) : first;
  const { topicId, begun, expiredOffsets } = response;
  const safeguards = safeguardsOf(response);
  if (begun) options.onBegin?.(safeguards);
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
    if (restore.finished) return { ...restore, ...safeguards, begun, expiredOffsets };
    onProgress?.(restore);
    failingMs = restore.problem === undefined || restore.copiedOffsets > copiedOffsets ? 0 : failingMs + restorePollMs;
    copiedOffsets = restore.copiedOffsets;
    if (failingMs > restoreProblemMsMax)
      throw new TimedOutError(
        `the restore makes no progress: ${restore.problem}. The cluster keeps trying until you delete topic ${name}`,
      );
  }
}

/**
 * A restore may take hours, and one election of the metadata leader must not end it. Its requests can be repeated. Nothing is repeated
 * until a node has responded, so that a wrong address fails at once.
 */
function throughOutages(call: Call, timers: Timers, signal: RestoreTopicOptions['signal']): Call {
  let retriesMax = 0;
  return async (method, request, about) => {
    for (let retries = 0; ; retries += 1) {
      try {
        const response = await call(method, request, about);
        retriesMax = restoreRetries.max;
        return response;
      } catch (error) {
        if (error instanceof OttlaClientError && error.kafkaError !== undefined) retriesMax = restoreRetries.max;
        if (retries >= retriesMax || !(error instanceof OttlaClientError && error.retriable)) throw error;
      }
      await wait(timers, restoreRetries.pauseMs);
      signal?.throwIfAborted();
    }
  };
}

/** The node waits before it responds that it is still checking, so the loop needs no pause. */
async function begin(
  call: Call,
  request: RestoreTopicRequest,
  { signal, onCheck, onUndoPoint }: RestoreTopicOptions,
): Promise<RestoreTopicResponse> {
  for (let { point } = request; ; ) {
    signal?.throwIfAborted();
    const response = await call(storageService.restoreTopic, { ...request, point }, `restore topic ${request.topic}`);
    if (!response.checking) return response;
    if (response.chosenPointId === 0) {
      onCheck?.(response.checkedBytes, response.allBytes);
      continue;
    }
    // If another node gets the next request, it must not choose the point of the present as the newest one.
    point ||= String(response.chosenPointId);
    onUndoPoint?.(response.chosenPointId);
  }
}

function safeguardsOf({ undoPoint, pausedRetention, warnings }: RestoreTopicResponse): RestoreSafeguards {
  return {
    ...(warnings.length > 0 && { warnings }),
    undoPoint: undoPoint && {
      id: undoPoint.id,
      takenAt: new Date(undoPoint.takenAtMs),
      keptUntil: new Date(undoPoint.keptUntilMs),
    },
    pausedRetention: pausedRetention && {
      retentionMs: pausedRetention.retentionMs,
      configs: Object.fromEntries(pausedRetention.configs.map(({ name, value }) => [name, value])),
    },
  };
}

function requestOf(topic: string, options: RestoreTopicOptions): RestoreTopicRequest {
  const {
    as = topic,
    point,
    groups = false,
    replace = false,
    skipLost = false,
    replicationFactor,
    configs = {},
  } = options;
  return {
    topic: textArgument('topic', topic),
    name: textArgument('as', as),
    point: point === undefined ? '' : textArgument('point', String(point)),
    groups: flagOption('groups', groups),
    replace: flagOption('replace', replace),
    againTopicId: '',
    skipUndoPoint: !flagOption('undo', options.undo ?? true),
    skipLost: flagOption('skipLost', skipLost),
    replicationFactor: replicationFactor === undefined ? 0 : integerArgument('replicationFactor', replicationFactor, 1),
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  };
}
