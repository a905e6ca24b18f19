/** Describes what a promotion leaves behind, in the same words before it and in its report. */
import { ErrorCode } from '@ottla/base';
import { type MirrorTopic, topicsOfMirror } from '@ottla/metadata-core';
import type { DescribeMirrorResponse, PlannedPromotion } from '@ottla/rpc';
import { leftAtOttla } from '../plans/left-behind.ts';
import { blocker, MirrorError, type Notice, namesText, remark, shownNotices, warning } from '../plans/notices.ts';
import type { MirrorSync } from '../sync/mirror-sync.ts';
import type { SyncContext } from '../sync/sync-context.ts';
import { describeMirror, skippedRecords } from './describe-mirror.ts';

/**
 * The status of a mirror, with the notices that this promotion would have. The last sync may be an hour old, so the source is read again.
 * A forced promotion must not wait for a lost source, and reading a registry can take minutes, so these two use the last sync.
 */
export async function previewPromotion(
  context: SyncContext,
  sync: MirrorSync,
  planned: PlannedPromotion,
): Promise<DescribeMirrorResponse> {
  if (!planned.force) await Promise.all([sync.sync('access'), sync.sync('topics').then(() => sync.sync('groups'))]);
  const topics = requestedTopics(context, sync.name, planned.topics);
  const notices = planned.force
    ? forcedNotices(sync, topics)
    : [...obstacles(sync, topics), ...sync.notices, ...skippedRecords(topics)];
  const status = await describeMirror(context, sync);
  if (status.registry !== undefined && !sync.hasRun('schemas'))
    notices.push(warning('schema', '', 'the registry is still being read, so its problems are not known yet'));
  return {
    ...status,
    isPreview: true,
    notices: shownNotices(notices.filter((notice) => concerns(planned, notice))),
  };
}

/** The mirror's topics with these names, or all of them if `names` is empty. Throws if a name is unknown. */
export function requestedTopics({ metadata }: SyncContext, link: string, names: readonly string[]): MirrorTopic[] {
  const all = topicsOfMirror(metadata.image(), link);
  const known = new Set(all.map(({ name }) => name));
  const unknown = names.filter((name) => !known.has(name));
  if (unknown.length > 0 || all.length === 0) {
    const missing = unknown.length > 0 ? `topic ${namesText(unknown)}` : 'topics';
    throw new MirrorError(
      `mirror ${link} has no ${missing}; see "ottla mirror status ${link}"`,
      ErrorCode.INVALID_REQUEST,
    );
  }
  const wanted = new Set(names);
  return all.filter(({ name }) => wanted.size === 0 || wanted.has(name));
}

/** Whether the notice is about one of the topics to promote, or about no topic in particular. */
export function concerns({ topics }: PlannedPromotion, notice: Notice): boolean {
  const about = notice.kind === 'topic' ? [notice.name] : notice.topics;
  return topics.length === 0 || about === undefined || about.some((name) => topics.includes(name));
}

/** The states in which only a forced promotion is possible. */
export function obstacles({ mirror }: MirrorSync, topics: readonly MirrorTopic[]): Notice[] {
  if (mirror.isPaused) return [blocker('source', '', `the mirror is paused; run "ottla mirror resume ${mirror.name}"`)];
  return topics
    .filter(isStopped)
    .map(({ name, mirror }) => blocker('topic', name, `the copy of ${name} has stopped: ${mirror.reason}`));
}

export function forcedNotices(sync: MirrorSync, topics: readonly MirrorTopic[]): Notice[] {
  const agoMs = sync.groupsSyncedAgoMs;
  const when = agoMs === undefined ? 'at an unknown time' : `${Math.ceil(agoMs / 1000)} s ago`;
  // A broker that began to coordinate after the loss of the source knows neither its groups, nor whether it is an Ottla.
  const ofUnknownSource = [
    ...leftAtOttla,
    warning(
      'group',
      '',
      'the groups of the source are unknown. Share groups have no positions here, and Kafka Streams needs group.protocol=classic',
    ),
  ];
  return [
    remark(
      'source',
      '',
      'records and schemas that the source got after its last response are missing here, and cannot be counted',
    ),
    remark(
      'group',
      '',
      `the offsets of groups were last copied ${when}; consumers repeat what they have read since, also with exactly-once processing`,
    ),
    ...sync.notices.map((notice) => ({ ...notice, ...notice.ifForced })),
    ...(sync.count('topics') === 0 ? ofUnknownSource : []),
    ...skippedRecords(topics),
    ...topics
      .filter(isStopped)
      .map(({ name, mirror }) => remark('topic', name, `the copy of ${name} had stopped: ${mirror.reason}`)),
  ];
}

function isStopped({ mirror }: MirrorTopic): boolean {
  return mirror.phase === 'stopped';
}
