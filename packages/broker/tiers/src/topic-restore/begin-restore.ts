/** Chooses the point from which a topic is restored, checks it and the request, and builds the command that creates the new topic. */

import { counted, messageOf } from '@ottla/base';
import {
  type BeginTopicRestore,
  ConfigResourceType,
  configOf,
  hasCapability,
  isInternalTopic,
  isRestoring,
  type MetadataImage,
  replicaCountOf,
  shareConfigs,
  type TopicState,
  throttledReplicas,
  topicByName,
} from '@ottla/metadata-core';
import type { RestoreTopicRequest } from '@ottla/rpc';
import { offsetsTopicName, transactionTopicName } from '@ottla/services';
import { isLost } from '../bucket/bucket.ts';
import type { StorageContext } from '../context.ts';
import { isGivenUpPoint } from '../core/given-up.ts';
import { namedLossesMax, pointHoldMs } from '../limits.ts';
import { livesAt, type OpenPoint, openPoint, type Part, partsOf, readOpenPoint } from '../restore/open-point.ts';
import { type RetentionPause, retentionMsOf, retentionPauseOf } from '../restore/retention-pause.ts';
import { withoutSkipped } from './point-reader.ts';
import type { LostOffsets, SourceCheck } from './source-check.ts';

export interface PreparedRestore {
  readonly command: Omit<BeginTopicRestore, 'replacedId'>;
  /** At least this many offsets are older than the retention of the new topic. */
  readonly expiredOffsets: number;
  /** The pause of the topic's retention, if it needs one. `command` already has the configs for it. */
  readonly pause: RetentionPause | undefined;
  readonly warnings: readonly string[];
}

type NewTopic = Omit<BeginTopicRestore['topic'], 'configs'> & { readonly configs: ReadonlyMap<string, string> };

/** A point, and the requested topic as it was then. */
interface Source {
  readonly open: OpenPoint;
  readonly topic: TopicState;
}

/** Checks the request and its point, and builds the command. Undefined if this restore has begun before. Throws to reject the request. */
export async function prepareRestore(
  context: StorageContext,
  request: RestoreTopicRequest,
  check: SourceCheck,
): Promise<PreparedRestore | undefined> {
  const { metadata, defaults, clock } = context;
  const { name, replace, skipLost, groups } = request;
  if (isInternalTopic(request.topic) || isInternalTopic(name))
    throw new Error(
      'An internal topic cannot be restored alone. To get the positions of groups back, restore their topic with --groups.',
    );
  const known = topicByName(metadata.image(), name);
  const earlierId = known?.restore?.source.pointId;
  const isImplied =
    request.point === '' && (isRestoring(known) || !replace) && isRepeated(metadata.image(), known, request, earlierId);
  const point = isImplied ? String(earlierId) : request.point;
  const isDone = (pointId: number): boolean =>
    isRepeated(metadata.image(), known, request, pointId) && !maySkipMore(known, request);
  if (isDone(Number(point))) return undefined;
  const found = await (point === ''
    ? defaultSource(context, request, check)
    : sourceAt(context, { ...request, point }));
  const { id: pointId, takenAtMs } = found.open.point;
  if (isDone(pointId)) return undefined;
  mustBeReplaceable(known, request, found.topic.id);
  const readsGroups = groups || (name === request.topic && mayHaveQueues(found.open, metadata.image()));
  const coordinators = readsGroups ? coordinatorsOf(found.open, metadata.image()) : [];
  check.pointId = pointId;
  const needed = [request.topic, transactionTopicName, ...(readsGroups ? [offsetsTopicName] : [])];
  const parts = partsOf(found.open).filter(({ topic }) => needed.includes(topic));
  const losses = await check.losses(parts, replace || skipLost);
  if (losses.length > 0 && !skipLost) throw lossError(pointId, losses);
  const skipped = losses.map(({ reason: _, ...range }) => range);
  const own = withoutSkipped(parts, skipped).filter(({ topic }) => topic === request.topic);
  const topic = newTopic(found, request);
  const source = {
    pointId,
    takenAtMs,
    topicId: found.topic.id,
    name: request.topic,
    offsets: offsetsIn(own),
    withGroups: groups,
    skipped,
  };
  const sourceLife = hasCapability(metadata.image(), 'topicLives')
    ? livesAt(found.open).get(found.topic.id)
    : undefined;
  const times = { nowMs: clock.wallMs(), takenAtMs, oldestMs: await check.oldestMs(own) };
  const pause = choosesRetention(request)
    ? undefined
    : retentionPauseOf(metadata.image(), topic.configs, defaults, times);
  const configs = new Map([...topic.configs, ...Object.entries(pause?.configs ?? {})]);
  return {
    command: { kind: 'beginTopicRestore', topic: { ...topic, configs }, source, sourceLife, coordinators },
    expiredOffsets: await check.offsetsBefore(
      own,
      times.nowMs - retentionMsOf(metadata.image(), topic.configs, defaults),
    ),
    pause,
    warnings: point === '' ? defaultSourceWarnings(found) : [],
  };
}

/** Warns if the point was taken to undo a replacement, which the topic's seal shows. It has the state that the operator has rejected. */
function defaultSourceWarnings({ open, topic }: Source): string[] {
  if (topic.seal === undefined) return [];
  return [
    `point ${open.point.id} is the undo point of a replacement, so it has ${topic.name} as it was before that. For another state, choose a point in "ottla backup status", and add --point ID --replace`,
  ];
}

/** The command for the metadata after the check; undefined if another request has begun this restore. */
export function commandNow(
  image: MetadataImage,
  request: RestoreTopicRequest,
  { command }: PreparedRestore,
): BeginTopicRestore | undefined {
  const { pointId, topicId, skipped } = command.source;
  const existing = topicByName(image, request.name);
  const skipsMore =
    maySkipMore(existing, request) && offsetsIn(skipped) > offsetsIn(existing?.restore?.source.skipped ?? []);
  if (isRepeated(image, existing, request, pointId) && !skipsMore) return undefined;
  mustBeReplaceable(existing, request, topicId);
  return { ...command, replacedId: existing?.id };
}

/** A restore that has stopped at a lost object may begin again after it. No client has written to its topic. */
function maySkipMore(existing: TopicState | undefined, { replace, skipLost }: RestoreTopicRequest): boolean {
  return replace && skipLost && isRestoring(existing);
}

function mustBeReplaceable(
  existing: TopicState | undefined,
  { topic, name, replace }: RestoreTopicRequest,
  sourceId: string,
): void {
  if (existing === undefined || replace) return;
  const restored = existing.restore?.source;
  let origin = '';
  if (restored !== undefined)
    origin = `; it was restored from point ${restored.pointId}${restored.withGroups ? '' : ' without --groups'}`;
  else if (existing.id !== sourceId && name === topic)
    origin = '; it was created again after the point, perhaps by a client';
  throw new Error(
    `Topic ${name} exists${origin}. Restore under another name with --as, or delete it and all its records with --replace.`,
  );
}

function lossError(pointId: number, losses: readonly LostOffsets[]): Error {
  const sentences = losses
    .slice(0, namedLossesMax)
    .map(
      ({ topic, partition, startOffset, endOffset, reason }) =>
        `partition ${partition} of ${topic} would lose offsets ${startOffset} to ${endOffset - 1} (${reason})`,
    );
  return new Error(
    `Point ${pointId} has lost objects in ${counted(losses.length, 'partition')}: ${sentences.join('; ')}. No topic was changed. Put the objects back, try another --point, or add --skip-lost to give these offsets up.`,
  );
}

function choosesRetention({ configs }: RestoreTopicRequest): boolean {
  return configs.some(({ name }) => name === 'retention.ms' || name === 'retention.paused');
}

/** Whether `existing` comes from this same request. A repetition with `replace` must not delete what clients have written since. */
function isRepeated(
  { bucket }: MetadataImage,
  existing: TopicState | undefined,
  request: RestoreTopicRequest,
  pointId: number | undefined,
): boolean {
  if (existing?.id === request.againTopicId && !isRestoring(existing)) return false;
  const source = existing?.restore?.source;
  // A restored copy of a cluster numbers the points in its own bucket from the start.
  if (bucket.points.some(({ id, takenAtMs }) => id === pointId && takenAtMs !== source?.takenAtMs)) return false;
  return source?.name === request.topic && source.pointId === pointId && (source.withGroups || !request.groups);
}

async function sourceAt({ bucket }: StorageContext, { topic: name, point }: RestoreTopicRequest): Promise<Source> {
  const open = await openPoint(bucket, /^\d+$/.test(point) ? Number(point) : point);
  const topic = topicByName(open.image, name);
  if (topic === undefined)
    throw new Error(`Point ${point} has no topic ${name}. Leave --point out to search all points.`);
  return { open, topic };
}

/**
 * The point to use without `--point`: the newest one with the topic. After a replacement, that is the point which undoes it. So a repeated
 * command gets the point of the first command instead.
 */
async function defaultSource(
  context: StorageContext,
  request: RestoreTopicRequest,
  check: SourceCheck,
): Promise<Source> {
  const newest = await newestSource(context, request.topic, check);
  const image = context.metadata.image();
  const earlier = topicByName(image, request.name)?.restore?.source;
  if (earlier?.topicId !== newest.topic.id) return newest;
  const hasUndoPoint = image.bucket.points.some(
    ({ id, takenAtMs, heldUntilMs = 0 }) => id > earlier.pointId && heldUntilMs - takenAtMs > pointHoldMs,
  );
  return hasUndoPoint && request.name === request.topic
    ? sourceAt(context, { ...request, point: String(earlier.pointId) })
    : newest;
}

/** Finds the newest point with a topic of this name. Throws if the points have several such topics, because the operator must choose. */
async function newestSource({ bucket, metadata }: StorageContext, name: string, check: SourceCheck): Promise<Source> {
  const { points: kept, restored } = metadata.image().bucket;
  const points = kept.filter(({ id, isComplete }) => isComplete && !isGivenUpPoint(id, restored));
  const choices = new Map<string, string>();
  const lost: string[] = [];
  let newest: Source | undefined;
  for (const { id, takenAtMs } of points.toReversed()) {
    const open = await readOpenPoint(bucket, id).catch((error: unknown) => {
      if (!isLost(error)) throw error;
      // It may have expired during the search.
      if (metadata.image().bucket.points.some((point) => point.id === id))
        lost.push(`Point ${id} is lost (${messageOf(error)}).`);
      return undefined;
    });
    const topic = open && topicByName(open.image, name);
    if (open === undefined || topic === undefined || choices.has(topic.id)) continue;
    newest ??= { open, topic };
    check.pointId ??= id;
    const offsets = offsetsIn(open.partitions.filter(({ topicId }) => topicId === topic.id));
    choices.set(topic.id, `--point ${id} (${new Date(takenAtMs).toISOString()}, ${counted(offsets, 'offset')})`);
  }
  if (newest === undefined)
    throw new Error(
      [`No backup point has a topic ${name}. Check the name, and "ottla backup status".`, ...lost.slice(0, 1)].join(
        ' ',
      ),
    );
  if (choices.size === 1 && lost.length === 0) return newest;
  const reason =
    choices.size === 1
      ? `${lost[0]} It may have had other records under this name.`
      : `Topic ${name} was deleted and created again, so the backup has ${choices.size} topics of this name.`;
  throw new Error(`${reason} Choose a point: ${[...choices.values()].join(' or ')}.`);
}

function newTopic({ open, topic }: Source, request: RestoreTopicRequest): NewTopic {
  const configs = new Map(configOf(open.image, { type: ConfigResourceType.topic, name: topic.name }));
  // Drop the replication throttles, which belong to a reassignment that was running at the point.
  for (const { name } of Object.values(throttledReplicas)) configs.delete(name);
  for (const { name, value } of request.configs) configs.set(name, value);
  const replicas = Math.max(...topic.partitions.map(replicaCountOf));
  // A single replica that nobody chose must not become a choice, or the restored topic would not grow with the cluster.
  const inherited = replicas === 1 && topic.replicationSource === 'default' ? -1 : replicas;
  const replicationFactor = request.replicationFactor || inherited;
  return { name: request.name, partitions: topic.partitions.length, replicationFactor, assignments: [], configs };
}

function offsetsIn(ranges: readonly Pick<Part, 'startOffset' | 'endOffset'>[]): number {
  return ranges.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
}

/** Whether job queues may need their positions from the point. Without them, a queue would run all jobs of its topic again. */
function mayHaveQueues(open: OpenPoint, image: MetadataImage): boolean {
  const [before, now] = [open.image, image].map((one) => topicByName(one, offsetsTopicName)?.partitions.length);
  const hasQueue = [...open.image.configs.values()].some((own) => own.has(shareConfigs.start.name));
  return hasQueue && before === now && hasCapability(image, 'restoredQueues');
}

/** The partitions of `__consumer_offsets` that had records. A group must still belong to the same one. */
function coordinatorsOf(open: OpenPoint, image: MetadataImage): number[] {
  const before = topicByName(open.image, offsetsTopicName);
  if (before === undefined) return [];
  if (before.partitions.length !== topicByName(image, offsetsTopicName)?.partitions.length)
    throw new Error(`${offsetsTopicName} had another number of partitions at the point. Restore without --groups.`);
  const used = open.partitions.filter((one) => one.topicId === before.id && one.startOffset < one.endOffset);
  return used.map(({ partition }) => partition);
}
