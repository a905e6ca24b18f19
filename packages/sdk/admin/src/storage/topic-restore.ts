/** Restores one topic from a backup point. The cluster does the work; this client only begins it and waits. */

import { pollUntil, retry, type TimePorts } from '@ottla/base';
import { entriesOf, flagOption, integerArgument, kafkaErrorOf, TimedOutError, textArgument } from '@ottla/client-core';
import { type RestoredTopic, type RestoreTopicRequest, type RestoreTopicResponse, storageService } from '@ottla/rpc';
import type { Call } from '../context.ts';
import { isRetriable } from '../error-kinds.ts';
import { restorePollMs, restoreProblemMsMax, restoreRetries, restoreUnseenMsMax } from '../limits.ts';

export interface RestoreTopicOptions {
  /** The name of the new topic. Default: the original name. */
  readonly as?: string | undefined;
  /** The id or name of a recovery point. Default: the latest one that contains the topic. */
  readonly point?: number | string | undefined;
  /** Whether to also restore the positions of consumer groups and queues. Default: false. */
  readonly groups?: boolean | undefined;
  /** Whether to delete an existing topic with the new name, including all its records. Default: false. */
  readonly replace?: boolean | undefined;
  /**
   * Whether `replace` first creates a recovery point of the current state, from which you can restore the deleted
   * topic. Default: true.
   */
  readonly undo?: boolean | undefined;
  /** Whether `replace` also deletes a topic that was restored from the same point. Default: false, so a repeated call changes nothing. */
  readonly again?: boolean | undefined;
  /** Whether a partition with lost objects is restored starting after the last lost object. Default: false. */
  readonly skipLost?: boolean | undefined;
  /** The replication factor of the new topic. Default: the same as in the recovery point. */
  readonly replicationFactor?: number | undefined;
  /**
   * Configs that override those in the recovery point. If you set `retention.ms` or `retention.paused`, the restore
   * does not pause retention.
   */
  readonly configs?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** Cancels the wait, but not a restore that has already started. */
  readonly signal?: AbortSignal | undefined;
  /**
   * With `replace` or `skipLost`, a node reads all records before the restore starts. This is called with the bytes
   * read so far and the estimated total.
   */
  readonly onCheck?: ((bytes: number, allBytes: number) => void) | undefined;
  /**
   * Called while the undo point is being created. If you repeat the call after an abort, pass `chosenPoint` as the
   * `point` option.
   */
  readonly onUndoPoint?: ((chosenPoint: number) => void) | undefined;
  /** Called when this call has started the restore. It is not called again if you repeat the call. */
  readonly onBegin?: ((safeguards: RestoreSafeguards) => void) | undefined;
  /** Called repeatedly with the state of the restore. */
  readonly onProgress?: ((restore: TopicRestore) => void) | undefined;
}

/** A topic that is restored from a recovery point. */
export interface TopicRestore {
  readonly topic: string;
  readonly topicId: string;
  /** The topic's name in the recovery point. */
  readonly sourceTopic: string;
  readonly point: { readonly id: number; readonly takenAt: Date };
  /** Whether clients can use the topic. */
  readonly finished: boolean;
  /** The sum of the offset ranges of its partitions. A compacted topic has fewer records. */
  readonly offsets: number;
  readonly copiedOffsets: number;
  /**
   * The offsets that were skipped because of `skipLost`. In internal topics, they contained group positions or
   * transaction outcomes.
   */
  readonly skipped: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly startOffset: number;
    readonly endOffset: number;
  }[];
  /**
   * The number of markers that were added for transactions that were open at the recovery point: one per transaction
   * and partition.
   */
  readonly markers: number;
  /** The number of groups whose positions were restored. */
  readonly groups: number;
  /**
   * The number of groups that were skipped because their id now belongs to another kind of group. Nodes log them as
   * `topic.restore.group.skipped`.
   */
  readonly skippedGroups: number;
  /** Why a step is failing. The cluster keeps retrying it. */
  readonly problem: string | undefined;
}

/** The measures that keep a restore from losing records. Only the call that starts the restore receives them. */
export interface RestoreSafeguards {
  /**
   * The recovery point that contains the replaced topic. Undefined if no topic was replaced, if the backup is off, or
   * with `undo: false`.
   */
  readonly undoPoint?: { readonly id: number; readonly takenAt: Date; readonly keptUntil: Date } | undefined;
  /** Set if records were about to expire: the retention of the topic, and the configs that were set to pause it. */
  readonly pausedRetention?:
    | { readonly retentionMs: number; readonly configs: Readonly<Record<string, string>> }
    | undefined;
  /** Warnings about the chosen recovery point and the undo point. Absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface RestoreTopicResult extends TopicRestore, RestoreSafeguards {
  /** False if an earlier request started this restore. That request's options then apply. */
  readonly begun: boolean;
  /**
   * At least this many offsets are older than `retention.ms`, and are kept only with `pausedRetention`. Only the
   * request that starts the restore counts them.
   */
  readonly expiredOffsets: number;
}

export function topicRestoreOf({ pointId, takenAtMs, problem, ...restore }: RestoredTopic): TopicRestore {
  return { ...restore, point: { id: pointId, takenAt: new Date(takenAtMs) }, problem: problem || undefined };
}

export async function restoreTopic(
  callOnce: Call,
  time: TimePorts,
  topic: string,
  options: RestoreTopicOptions,
): Promise<RestoreTopicResult> {
  const { signal, onProgress } = options;
  const call = withRetries(callOnce, time, signal);
  const request = requestOf(topic, options);
  const { name } = request;
  const again = flagOption('again', options.again ?? false);
  const first = await begin(call, request, options);
  // `againTopicId` names the topic to replace, so a retry of this request cannot replace the newly restored one.
  const response =
    again && !first.begun ? await begin(call, { ...request, againTopicId: first.topicId }, options) : first;
  const { topicId, begun, expiredOffsets } = response;
  const safeguards = safeguardsOf(response);
  if (begun) options.onBegin?.(safeguards);
  let copiedOffsets = 0;
  let unseenMs = 0;
  let failingMs = 0;
  return pollUntil(time, { intervalMs: restorePollMs }, async () => {
    signal?.throwIfAborted();
    const { restoredTopics } = await call(storageService.describeStorage, {}, `wait for the restore of ${name}`);
    const restore = restoredTopics.map(topicRestoreOf).find((one) => one.topicId === topicId);
    unseenMs = restore === undefined ? unseenMs + restorePollMs : 0;
    if (unseenMs > restoreUnseenMsMax)
      throw new TimedOutError(`topic ${name} was deleted or replaced during its restore`);
    if (restore === undefined) return undefined;
    if (restore.finished) return { ...restore, ...safeguards, begun, expiredOffsets };
    onProgress?.(restore);
    failingMs = restore.problem === undefined || restore.copiedOffsets > copiedOffsets ? 0 : failingMs + restorePollMs;
    copiedOffsets = restore.copiedOffsets;
    if (failingMs > restoreProblemMsMax)
      throw new TimedOutError(
        `the restore makes no progress: ${restore.problem}. The cluster keeps trying until you delete topic ${name}`,
      );
    return undefined;
  });
}

/**
 * A restore may take hours, and one election of the metadata leader must not end it. Its requests can be repeated. Nothing is repeated
 * until a node has responded, so that a wrong address fails at once.
 */
function withRetries(call: Call, time: TimePorts, signal: RestoreTopicOptions['signal']): Call {
  let hasResponded = false;
  const shouldRetry = (error: unknown, attempt: number): boolean => {
    hasResponded ||= kafkaErrorOf(error) !== undefined;
    return hasResponded && isRetriable(error) && attempt <= restoreRetries.max;
  };
  return (method, request, about) =>
    retry(time, { shouldRetry, pauseMs: restoreRetries.pauseMs }, async () => {
      signal?.throwIfAborted();
      const response = await call(method, request, about);
      hasResponded = true;
      return response;
    });
}

/** The node waits before it responds that it is still checking, so the loop needs no pause. */
async function begin(
  call: Call,
  request: RestoreTopicRequest,
  { signal, onCheck, onUndoPoint }: RestoreTopicOptions,
): Promise<RestoreTopicResponse> {
  for (let { point } = request; ;) {
    signal?.throwIfAborted();
    const response = await call(storageService.restoreTopic, { ...request, point }, `restore topic ${request.topic}`);
    if (!response.checking) return response;
    // The id is 0 while the node checks the records, and is set while it takes the undo point.
    if (response.chosenPointId === 0) {
      onCheck?.(response.checkedBytes, response.allBytes);
      continue;
    }
    // Pin the chosen point. If another node gets the next request, it would otherwise choose the new undo point as the newest.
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
    configs: entriesOf(configs).map(([name, value]) => ({ name, value: String(value) })),
  };
}
