/** Carries committed offsets from the source to the coordinators of their groups. */
import { nodeCaller } from '@ottla/admission';
import { type BrokerId, ErrorCode, errorByCode, forEachParallel, type TopicId } from '@ottla/base';
import { linkCoordinator, topicByName } from '@ottla/metadata-core';
import {
  type MirroredOffset,
  mirrorOffsetsService,
  type StoreMirroredOffsetsRequest,
  type StoreMirroredOffsetsResponse,
} from '@ottla/rpc';
import type { PartitionCopy } from '../copy/copy-status.ts';
import { choiceOf } from '../plans/choice.ts';
import { syncRequestsMax } from '../plans/limits.ts';
import { blocker, type Notice, namesText, remark } from '../plans/notices.ts';
import { partitionKey, planOffsets, type SourceGroup } from '../plans/plan-offsets.ts';
import { isCopyOf } from '../plans/plan-topics.ts';
import { listTopics, readGroups } from './read-source.ts';
import type { SyncContext } from './sync-context.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

interface SyncedGroups extends SyncResult {
  readonly groups: readonly SourceGroup[];
  /** The offsets were limited to the ends of these. */
  readonly copies: readonly PartitionCopy[];
}

/** With `promoting`, it copies only the offsets in these topics, and none that an open transaction may change. */
export async function syncGroups(
  { context, source, link }: SyncRun,
  promoting?: ReadonlySet<string>,
): Promise<SyncedGroups> {
  const topics = new Map<string, TopicId>();
  for (const { name, topicId } of await listTopics(source)) {
    const topic = topicByName(context.metadata.image(), name);
    if (topic?.mirror?.phase !== 'copying' || promoting?.has(name) === false) continue;
    if (topic.mirror.link === link().name && isCopyOf(topic, topicId)) topics.set(name, topic.id);
  }
  const query = { pattern: choiceOf(link()).groups, topics, requireStable: promoting !== undefined };
  const { groups, notices } = await readGroups(source, query);
  const copies = await context.describeCopies(link().name);
  const known = copies.filter(({ endOffset }) => endOffset >= 0);
  const ends = new Map(known.map(({ topic, partition, endOffset }) => [partitionKey(topic, partition), endOffset]));
  await forEachParallel(groups, syncRequestsMax, async (group) => {
    const offsets = planOffsets(group, topics, ends);
    if (offsets.length > 0) notices.push(...(await send(context, group.groupId, offsets)));
  });
  return { count: groups.length, notices, groups, copies };
}

async function send(
  { services, peers, nodeId }: SyncContext,
  groupId: string,
  offsets: MirroredOffset[],
): Promise<Notice[]> {
  const failure = (reason: string): Notice[] => [
    blocker('group', groupId, `the offsets of group ${groupId} cannot be stored: ${reason}`),
  ];
  const coordinator = await services.groups.findCoordinator(nodeCaller, groupId);
  if (coordinator.error !== ErrorCode.NONE) return failure(coordinator.message);
  const request = { from: nodeId, groupId, offsets };
  const response = await peers.call(coordinator.nodeId as BrokerId, mirrorOffsetsService.storeMirroredOffsets, request);
  if (response === undefined) return failure(`node ${coordinator.nodeId} does not respond`);
  if (response.errorCode !== ErrorCode.NONE)
    return failure(errorByCode(response.errorCode)?.sentence ?? `error ${response.errorCode}`);
  if (response.ownedTopics.length === 0) return [];
  const message = `group ${groupId} keeps its own offsets in ${namesText(response.ownedTopics)}, because a client has used it here; if that was only a test, run "ottla group delete ${groupId}" before the promotion, or "ottla group reset-offsets" after it`;
  return [remark('group', groupId, message)];
}

/** On the group's coordinator. No `await` lies between the checks and the change, so a delayed request changes no promoted topic. */
export function storeOffsets(
  { metadata, services }: SyncContext,
  request: StoreMirroredOffsetsRequest,
): Promise<StoreMirroredOffsetsResponse> {
  const image = metadata.image();
  const isKnown = request.offsets.every(({ topicId }) => image.topics.has(topicId as TopicId));
  if (linkCoordinator(image) !== request.from || !isKnown)
    return Promise.resolve({ errorCode: ErrorCode.NOT_COORDINATOR, ownedTopics: [] });
  const offsets = request.offsets.flatMap((offset) => {
    const topic = image.topics.get(offset.topicId as TopicId);
    return topic?.mirror?.phase === 'copying' ? [{ ...offset, topic: topic.name, topicId: topic.id }] : [];
  });
  return new Promise((resolve) => {
    services.groups.ask(nodeCaller, 'mirrorOffsets', { groupId: request.groupId, offsets }, (result) => {
      if (result.ok) resolve({ errorCode: result.reply.error, ownedTopics: result.reply.ownedTopics });
      else resolve({ errorCode: result.error, ownedTopics: [] });
    });
  });
}
