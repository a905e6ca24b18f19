/** Plans the restore of one topic from a backup point. */
import {
  assert,
  ErrorCode,
  isValidPosition,
  outcome,
  type ProtocolOutcome,
  succeeded,
  success,
  type TopicId,
} from '@ottla/base';
import { hasCapability, levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { replayAll } from '../replay.ts';
import { type BucketState, bucketFeature } from '../state/archive.ts';
import { isRestoring, noRestoreCounts, type TopicRestore } from '../state/topic.ts';
import { lifeOf, restoredLife } from '../state/topic-life.ts';
import { planTopicsAsGiven } from '../topics/plan-create.ts';
import { planDeleteTopics } from '../topics/plan-delete.ts';
import type { AdvanceTopicRestore, BeginTopicRestore, SealTopic } from './commands.ts';

/** Deletes the replaced topic and creates the new one in one step. The replaced topic stays if the new one cannot be created. */
export function planBeginTopicRestore(image: MetadataImage, command: BeginTopicRestore, context: PlanContext): Plan {
  const { topic, replacedId, source } = command;
  const replaced = replacedId === undefined ? [] : [{ name: undefined, topicId: replacedId }];
  const deletion = planDeleteTopics(image, { kind: 'deleteTopics', topics: replaced }, context);
  const without = replayAll(image, deletion.records);
  const creation = planTopicsAsGiven(without, { kind: 'createTopics', topics: [topic], validateOnly: false }, context);
  const [created] = creation.reply.topics;
  assert(created !== undefined, 'each new topic has a reply');
  const problem =
    levelProblem(image, 'topicRestores') ??
    sourceProblem(image, source.pointId) ??
    sealProblem(image, command) ??
    [...deletion.reply.topics, created].find((one) => !succeeded(one.outcome))?.outcome;
  if (problem !== undefined) return unchanged(problem);
  const partitions = Array.from({ length: created.partitions }, (_, index) => index);
  const restore = { source, partitions, counts: noRestoreCounts, ...groupSteps(image, command) };
  return accepted([
    ...deletion.records,
    ...creation.records,
    ...lifeRecords(image, command, created.topicId),
    { kind: 'topicRestoreSet', topicId: created.topicId, ...restore },
  ]);
}

/** Queues that keep their present state need nothing from the point, unless the operator asks for its groups. */
function groupSteps(
  image: MetadataImage,
  { sourceLife, replacedId, source, coordinators }: BeginTopicRestore,
): Pick<TopicRestore, 'coordinators' | 'replaced'> {
  const topic = replacedId === undefined ? undefined : image.topics.get(replacedId);
  if (topic === undefined || sourceLife === undefined || !hasCapability(image, 'restoredQueues'))
    return { coordinators };
  const life = lifeOf(topic);
  const hasPoint =
    life.originId === sourceLife.life.originId &&
    sourceLife.endOffsets.every((endOffset, partition) =>
      isValidPosition(life, { lifeId: sourceLife.life.id, partition, endOffset }),
    );
  // A restore that begins again may not have reached its groups and schedules.
  const isSettled = !isRestoring(topic) || (topic.restore?.replaced?.endOffsets.length ?? 0) > 0;
  const keepsState = hasPoint && isSettled;
  return {
    coordinators: keepsState && !source.withGroups ? [] : coordinators,
    replaced: { topicId: topic.id, endOffsets: keepsState ? sourceLife.endOffsets : [] },
  };
}

function lifeRecords(
  image: MetadataImage,
  { sourceLife, replacedId, sealed }: BeginTopicRestore,
  topicId: TopicId,
): RecordOf<'topicLifeSet'>[] {
  if (sourceLife === undefined || !hasCapability(image, 'topicLives')) return [];
  const replaced = replacedId === undefined ? undefined : image.topics.get(replacedId);
  return [
    {
      kind: 'topicLifeSet',
      topicId,
      life: restoredLife(topicId, sourceLife, replaced && lifeOf(replaced), sealed?.endOffsets),
    },
  ];
}

export function planSealTopic(image: MetadataImage, { topicId, seal, isSealed }: SealTopic): Plan {
  const problem = levelProblem(image, 'topicSeals');
  const topic = image.topics.get(topicId);
  const changes = problem === undefined && topic !== undefined && topic.seal?.id === (isSealed ? undefined : seal.id);
  return {
    records: changes ? [{ kind: 'topicSealSet', topicId, seal: isSealed ? seal : undefined }] : [],
    reply: { outcome: problem ?? success },
  };
}

function sealProblem(image: MetadataImage, { replacedId, sealed }: BeginTopicRestore): ProtocolOutcome | undefined {
  if (replacedId === undefined || sealed === undefined || image.topics.get(replacedId)?.seal?.id === sealed.sealId)
    return undefined;
  return outcome(
    ErrorCode.REQUEST_TIMED_OUT,
    'The topic may have got records after the point that would undo its replacement. No topic was changed; try again.',
  );
}

/** Records a finished step of a restore. It is counted once, even if two leaders report it. */
export function planAdvanceTopicRestore(image: MetadataImage, command: AdvanceTopicRestore): Plan {
  const { topicId, list, partition, counts } = command;
  const isOpen = image.topics.get(topicId)?.restore?.[list].includes(partition) === true;
  return accepted(isOpen ? [{ kind: 'topicRestoreAdvanced', topicId, list, partition, counts }] : []);
}

/**
 * The next state of the bucket, with the points that restores still read. The broker that drops a point may not know of a restore yet, so
 * the plan decides this.
 */
export function withPointsInUse(image: MetadataImage, next: BucketState): BucketState {
  const dropped = image.bucket.points.filter(({ id }) => !next.points.some((point) => point.id === id));
  if (dropped.length === 0) return next;
  const used = new Set([...image.topics.values()].filter(isRestoring).map(({ restore }) => restore?.source.pointId));
  const points = [...dropped.filter(({ id }) => used.has(id)), ...next.points];
  return { ...next, points: points.sort((left, right) => left.id - right.id) };
}

function sourceProblem({ bucket, brokers }: MetadataImage, pointId: number): ProtocolOutcome | undefined {
  if (!bucket.points.some(({ id }) => id === pointId))
    return outcome(
      ErrorCode.INVALID_REQUEST,
      `Point ${pointId} has expired; choose one that "ottla backup status" shows.`,
    );
  const lacking = [...brokers.values()].find(({ features }) => !features.some(({ name }) => name === bucketFeature));
  return (
    lacking &&
    outcome(ErrorCode.INVALID_REQUEST, `Node ${lacking.id} has no bucket; start every broker with remote.storage.url.`)
  );
}
