/** Carries committed offsets from the source to the coordinators of their groups. */
import { nodeCaller } from '@ottla/admission';
import { type BrokerId, ErrorCode, errorByCode, forEachParallel, type TopicId } from '@ottla/base';
import type { ShareGroupDescription } from '@ottla/coordinators';
import { mirrorCoordinator, topicByName } from '@ottla/metadata-core';
import { mirrorOffsetsService, type StoreMirroredOffsetsRequest, type StoreMirroredOffsetsResponse } from '@ottla/rpc';
import type { PartitionCopy } from '../copy/copy-status.ts';
import { choiceOf } from '../plans/choice.ts';
import { syncRequestsMax } from '../plans/limits.ts';
import { blocker, namesText, warning } from '../plans/notices.ts';
import {
  type CopiedTopic,
  copiedGroups,
  type OffsetsPlan,
  planOffsets,
  type SourceGroup,
} from '../plans/plan-offsets.ts';
import { isCopyOf } from '../plans/plan-topics.ts';
import { readGroups } from './read-groups.ts';
import { listTopics } from './read-source.ts';
import { whyNotFollowed } from './reverted-source.ts';
import { changeNotes, type SyncContext } from './sync-context.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

interface SyncedGroups extends SyncResult {
  readonly groups: readonly SourceGroup[];
  /** The copied partitions, at whose end offsets the groups' offsets were capped. */
  readonly copies: readonly PartitionCopy[];
  /** The groups that were used here, and have other offsets than at the source. */
  readonly diverged: readonly string[];
}

/**
 * Reads the source's group offsets, caps them at the ends of the copies, and stores them here. With `promoting`, it copies only the offsets
 * in these topics, and none that an open transaction may change.
 */
export async function syncGroups(run: SyncRun, promoting?: ReadonlySet<string>): Promise<SyncedGroups> {
  const { context, source, mirror } = run;
  const names = new Set([...(await copyingTopics(run)).keys()].filter((name) => promoting?.has(name) !== false));
  const before = copiedGroups(mirror(), names);
  const { groups: all, notices } = await readGroups(source, {
    pattern: choiceOf(mirror()).groups,
    topics: names,
    requireStable: promoting !== undefined,
    image: context.metadata.image(),
    expected: new Set(before.keys()),
  });
  // The source omits the offsets of a topic that was deleted or hidden meanwhile, and these must not count as deleted.
  const remaining = await copyingTopics(run);
  const copies = await context.describeCopies(mirror().name);
  const groups = all.filter(({ offsets }) => offsets.length > 0);
  const revertBlocker = all.length === 0 ? undefined : await whyNotFollowed(run, copies);
  if (revertBlocker !== undefined)
    return {
      count: groups.length,
      notices: [...notices, revertBlocker],
      isPartial: true,
      groups,
      copies,
      diverged: [],
    };
  const topics = withCopies(remaining, copies);
  const plans = all
    .filter(({ isShare }) => isShare !== true)
    .map((group) => planOffsets(group, topics, before.get(group.groupId)));
  await changeNotes(
    context,
    mirror().name,
    'add',
    plans.flatMap(({ remember }) => remember),
  );
  const diverged: string[] = [];
  const forget: string[] = [];
  await forEachParallel(plans, syncRequestsMax, async (plan) => {
    const { groupId } = plan;
    const result = await send(context, plan);
    if (typeof result === 'string') {
      notices.push(blocker('group', groupId, `the offsets of group ${groupId} cannot be stored: ${result}`));
      return;
    }
    forget.push(...plan.forget);
    if (result.length === 0) return;
    diverged.push(groupId);
    const message = `group ${groupId} keeps its own offsets in ${namesText(result)}, because a client has used it here; if that was only a test, run "ottla group delete ${groupId}" before the promotion, or "ottla group reset-offsets" if the group has moved with other topics`;
    notices.push(warning('group', groupId, message));
  });
  await changeNotes(context, mirror().name, 'remove', forget);
  const isPartial = plans.some(({ isComplete }) => !isComplete) || names.size < (promoting?.size ?? 0);
  return { count: groups.length, notices, isPartial, groups, copies, diverged };
}

/**
 * The last step before a promotion. A new position also clears the group's state here, so the periodic sync does not set it. Resolves with
 * the reason of a failure, or with the groups that were used here and keep their positions.
 */
export async function moveShareGroups(
  context: SyncContext,
  groups: readonly SourceGroup[],
  { validateOnly }: { validateOnly: boolean },
): Promise<string | string[]> {
  const used: string[] = [];
  for (const { groupId, offsets: all } of groups.filter(({ isShare }) => isShare)) {
    const offsets = all.flatMap(({ topic, ...one }) => {
      const topicId = context.metadata.image().topicIds.get(topic);
      return topicId === undefined || one.offset < 0 ? [] : [{ ...one, topicId }];
    });
    const result = await send(context, { groupId, offsets }, { isShare: true, validateOnly });
    if (typeof result === 'string') return `the position of the share group ${groupId} cannot be stored: ${result}`;
    if (result.length > 0) used.push(groupId);
  }
  return used;
}

/** The ids here of the topics that are being copied and that the source still has. */
async function copyingTopics({ context, source, mirror }: SyncRun): Promise<Map<string, TopicId>> {
  const topics = new Map<string, TopicId>();
  for (const { name, topicId } of await listTopics(source)) {
    const topic = topicByName(context.metadata.image(), name);
    if (topic?.mirror?.phase === 'copying' && topic.mirror.link === mirror().name && isCopyOf(topic, topicId))
      topics.set(name, topic.id);
  }
  return topics;
}

function withCopies(ids: ReadonlyMap<string, TopicId>, copies: readonly PartitionCopy[]): Map<string, CopiedTopic> {
  const topics = new Map([...ids].map(([name, id]) => [name, { id, partitions: [] as PartitionCopy[] }]));
  for (const copy of copies) topics.get(copy.topic)?.partitions.push(copy);
  return topics;
}

/** Sends the offsets to the group's coordinator. Returns the topics in which the group keeps its own, or the reason of a failure. */
async function send(
  { services, peers, nodeId }: SyncContext,
  { groupId, offsets }: Pick<OffsetsPlan, 'groupId' | 'offsets'>,
  how = { isShare: false, validateOnly: false },
): Promise<readonly string[] | string> {
  if (offsets.length === 0) return [];
  const coordinator = await services.groups.findCoordinator(nodeCaller, groupId);
  if (coordinator.error !== ErrorCode.NONE) return coordinator.message;
  const request = { from: nodeId, groupId, offsets, ...how };
  const response = await peers.call(coordinator.nodeId as BrokerId, mirrorOffsetsService.storeMirroredOffsets, request);
  if (response === undefined) return `node ${coordinator.nodeId} does not respond`;
  if (response.errorCode === ErrorCode.NONE) return response.ownedTopics;
  if (response.errorCode === ErrorCode.NON_EMPTY_GROUP)
    return 'it has members here; stop them until the promotion has ended';
  return errorByCode(response.errorCode)?.sentence ?? `error ${response.errorCode}`;
}

/** Stores copied offsets, on the group's coordinator. No `await` follows the checks, so a delayed request changes no promoted topic. */
export async function storeOffsets(
  { metadata, services }: SyncContext,
  request: StoreMirroredOffsetsRequest,
): Promise<StoreMirroredOffsetsResponse> {
  const share = request.isShare ? await services.queues.groups.describe(nodeCaller, request.groupId) : undefined;
  if (share?.ok === false && share.outcome.code !== ErrorCode.GROUP_ID_NOT_FOUND)
    return { errorCode: share.outcome.code, ownedTopics: [] };
  const image = metadata.image();
  const isKnown = request.offsets.every(({ topicId }) => image.topics.has(topicId as TopicId));
  if (mirrorCoordinator(image) !== request.from || !isKnown)
    return { errorCode: ErrorCode.NOT_COORDINATOR, ownedTopics: [] };
  const offsets = request.offsets.flatMap((offset) => {
    const topic = image.topics.get(offset.topicId as TopicId);
    return topic?.mirror?.phase === 'copying' ? [{ ...offset, topic: topic.name, topicId: topic.id }] : [];
  });
  if (share !== undefined) return storeSharePositions(services, request, offsets, share.ok ? share.reply : undefined);
  return new Promise((resolve) => {
    services.groups.ask(nodeCaller, 'mirrorOffsets', { groupId: request.groupId, offsets }, (result) => {
      if (result.ok) resolve({ errorCode: result.reply.error, ownedTopics: result.reply.ownedTopics });
      else resolve({ errorCode: result.outcome.code, ownedTopics: [] });
    });
  });
}

/** Sets a share group's missing positions. It keeps those that it has: it has read those partitions here, and would repeat that work. */
async function storeSharePositions(
  { queues: { groups } }: SyncContext['services'],
  { groupId, validateOnly }: StoreMirroredOffsetsRequest,
  offsets: SourceGroup['offsets'],
  group: ShareGroupDescription | undefined,
): Promise<StoreMirroredOffsetsResponse> {
  const ownOffset = ({ topic, partition }: SourceGroup['offsets'][number]): number =>
    group?.topics.find(({ name }) => name === topic)?.heads.get(partition)?.startOffset ?? -1;
  const changed = offsets.filter((one) => ownOffset(one) !== one.offset);
  const owned = new Set(changed.filter((one) => ownOffset(one) >= 0).map(({ topic }) => topic));
  const missing = changed.filter((one) => ownOffset(one) < 0);
  // In a move in stages, the group may run here for other topics. Without a position, it would begin at the end of this one.
  if (missing.length > 0 && group !== undefined && group.members.length > 0)
    return { errorCode: ErrorCode.NON_EMPTY_GROUP, ownedTopics: [] };
  const stored = await groups.setOffsets(nodeCaller, groupId, validateOnly ? [] : missing);
  return { errorCode: stored.ok ? ErrorCode.NONE : stored.outcome.code, ownedTopics: [...owned] };
}
