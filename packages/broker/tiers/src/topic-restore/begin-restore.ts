/** Chooses the point from which a topic is restored, checks the request, and creates the new topic. */

import { counted, ErrorCode, forEachParallel, messageOf, outcome, succeeded } from '@ottla/base';
import {
  type BeginTopicRestore,
  ConfigResourceType,
  configOf,
  isInternalTopic,
  isRestoring,
  levelProblem,
  type MetadataImage,
  replicaCountOf,
  type TopicState,
  throttledReplicas,
  topicByName,
} from '@ottla/metadata-core';
import type { Submitted } from '@ottla/partitions';
import type { RestoreTopicRequest, RestoreTopicResponse } from '@ottla/rpc';
import { offsetsTopicName } from '@ottla/services';
import { Archive } from '../archive/archive.ts';
import { partitionFolder } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';
import { isGivenUpPoint } from '../core/given-up.ts';
import { restoredPartitionsMax } from '../limits.ts';
import { type OpenPoint, openPoint } from '../restore/open-point.ts';

/** A point, and the requested topic as it was then. */
interface Source {
  readonly open: OpenPoint;
  readonly topic: TopicState;
}

/** A repeated request finds the topic of the first one, and changes nothing. Never rejects. */
export async function beginRestore(
  context: StorageContext,
  request: RestoreTopicRequest,
): Promise<Submitted<RestoreTopicResponse>> {
  const { metadata } = context;
  const problem = (await metadata.caughtUp())
    ? levelProblem(metadata.image(), 'topicRestores')
    : outcome(ErrorCode.REQUEST_TIMED_OUT, 'The metadata has no leader.');
  if (problem !== undefined) return { ok: false, outcome: problem };
  let command: BeginTopicRestore | undefined;
  try {
    command = await commandFor(context, request);
  } catch (error) {
    return { ok: false, outcome: outcome(ErrorCode.INVALID_REQUEST, messageOf(error)) };
  }
  if (command !== undefined) {
    const result = await metadata.submit(command);
    const verdict = result.kind === 'committed' ? result.reply.outcome : result.outcome;
    if (!succeeded(verdict)) return { ok: false, outcome: verdict };
  }
  return {
    ok: true,
    reply: { topicId: metadata.image().topicIds.get(request.name) ?? '', begun: command !== undefined },
  };
}

/** Undefined if the restore was begun before. Throws with the reason against the request. */
async function commandFor(
  context: StorageContext,
  request: RestoreTopicRequest,
): Promise<BeginTopicRestore | undefined> {
  const { metadata } = context;
  const { name, point, replace } = request;
  if (isInternalTopic(request.topic) || isInternalTopic(name))
    throw new Error(
      'An internal topic cannot be restored alone. To get the positions of groups back, restore their topic with --groups.',
    );
  const known = topicByName(metadata.image(), name);
  const isImplied = point === '' && (isRestoring(known) || !replace);
  if (isRepeated(known, request, isImplied ? known?.restore?.source.pointId : Number(point))) return undefined;
  const source = await (point === '' ? newestSource(context, request.topic) : sourceAt(context, request));
  await mustHaveManifests(context, source);
  const image = metadata.image();
  const existing = topicByName(image, name);
  if (isRepeated(existing, request, source.open.point.id)) return undefined;
  if (existing !== undefined && !replace) {
    const origin =
      existing.id === source.topic.id || name !== request.topic
        ? ''
        : '; it was created again after the point, perhaps by a client';
    throw new Error(
      `Topic ${name} exists${origin}. Restore under another name with --as, or delete it and all its records with --replace.`,
    );
  }
  const { id: pointId, takenAtMs } = source.open.point;
  return {
    kind: 'beginTopicRestore',
    topic: newTopic(source, request),
    replacedId: existing?.id,
    source: {
      pointId,
      takenAtMs,
      topicId: source.topic.id,
      name: request.topic,
      offsets: offsetsOf(source),
      withGroups: request.groups,
    },
    coordinators: request.groups ? coordinatorsOf(source.open, image) : [],
  };
}

/** A repetition with `replace` must not delete the records that clients have written since the first request. */
function isRepeated(
  existing: TopicState | undefined,
  request: RestoreTopicRequest,
  pointId: number | undefined,
): boolean {
  const source = existing?.restore?.source;
  return source?.name === request.topic && source.pointId === pointId && (source.withGroups || !request.groups);
}

async function sourceAt({ bucket }: StorageContext, { topic: name, point }: RestoreTopicRequest): Promise<Source> {
  const open = await openPoint(bucket, /^\d+$/.test(point) ? Number(point) : point);
  const topic = topicByName(open.image, name);
  if (topic === undefined)
    throw new Error(`Point ${point} has no topic ${name}. Leave --point out to search all points.`);
  return { open, topic };
}

/** If a client has created the name again, the newest point has that nearly empty topic. Only the operator knows which one is meant. */
async function newestSource({ bucket, metadata }: StorageContext, name: string): Promise<Source> {
  const { points: kept, restored } = metadata.image().bucket;
  const points = kept.filter(({ id, isComplete }) => isComplete && !isGivenUpPoint(id, restored));
  const choices = new Map<string, string>();
  let newest: Source | undefined;
  for (const { id, takenAtMs } of points.toReversed()) {
    const open = await openPoint(bucket, id).catch((error: unknown) => {
      // It may have expired during the search.
      if (metadata.image().bucket.points.some((point) => point.id === id)) throw error;
      return undefined;
    });
    const topic = open && topicByName(open.image, name);
    if (open === undefined || topic === undefined || choices.has(topic.id)) continue;
    newest ??= { open, topic };
    choices.set(
      topic.id,
      `--point ${id} (${new Date(takenAtMs).toISOString()}, ${counted(offsetsOf({ open, topic }), 'offset')})`,
    );
  }
  if (newest === undefined)
    throw new Error(`No backup point has a topic ${name}. Check the name, and "ottla backup status".`);
  if (choices.size === 1) return newest;
  throw new Error(
    `Topic ${name} was deleted and created again, so the backup has ${choices.size} topics of this name. Choose one: ${[...choices.values()].join(' or ')}.`,
  );
}

function mustHaveManifests({ bucket }: StorageContext, { open, topic }: Source): Promise<unknown> {
  const parts = open.partitions.filter(({ topicId }) => topicId === topic.id);
  return forEachParallel(parts, restoredPartitionsMax, async (part) => {
    await Archive.open({ bucket, folder: partitionFolder(topic.id, part.partition) }, part).catch((cause: unknown) => {
      throw new Error(
        `Partition ${part.partition} cannot be read in point ${open.point.id}: ${messageOf(cause)}. Try another --point.`,
        { cause },
      );
    });
  });
}

function newTopic({ open, topic }: Source, request: RestoreTopicRequest): BeginTopicRestore['topic'] {
  const configs = new Map(configOf(open.image, { type: ConfigResourceType.topic, name: topic.name }));
  // They belong to a move that was running at the point.
  for (const { name } of Object.values(throttledReplicas)) configs.delete(name);
  for (const { name, value } of request.configs) configs.set(name, value);
  const replicationFactor = request.replicationFactor || Math.max(...topic.partitions.map(replicaCountOf));
  return { name: request.name, partitions: topic.partitions.length, replicationFactor, assignments: [], configs };
}

function offsetsOf({ open, topic }: Source): number {
  return open.partitions.reduce(
    (sum, one) => (one.topicId === topic.id ? sum + one.endOffset - one.startOffset : sum),
    0,
  );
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
