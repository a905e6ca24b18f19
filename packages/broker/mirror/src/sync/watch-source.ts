/** Reports changes in the source cluster that a mirror does not copy, because it is paused or has promoted topics (made them writable). */
import { type MetadataImage, type MirrorState, topicByName, topicsOfMirror } from '@ottla/metadata-core';
import { choiceOf, chosenTopics, isFinished, promotedTopics } from '../plans/choice.ts';
import { laterWrites } from '../plans/decide-promotion.ts';
import { type Notice, warning } from '../plans/notices.ts';
import { listTopics, readOffsets } from './read-source.ts';
import { unfollowedAcls } from './sync-access.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

export async function watchSource(run: SyncRun): Promise<SyncResult> {
  const { source, mirror } = run;
  const { metadata } = run.context;
  if (promotedTopics(metadata.image(), mirror()).size === 0 && !mirror().isPaused) return { count: 0, notices: [] };
  const promoted = new Map(
    topicsOfMirror(metadata.image(), mirror().name)
      .filter(({ mirror }) => mirror.phase === 'promoted')
      .map((topic) => [topic.name, topic]),
  );
  const all = await listTopics(source);
  const listed = all.filter(({ name }) => promoted.has(name));
  const ends = await readOffsets(source, listed, 'end');
  // Find writes to the source after a promotion. A producer that was not moved to this cluster gets no error there.
  const writes = listed.flatMap(({ name, topicId, partitions }) => {
    const topic = promoted.get(name);
    return topic === undefined ? [] : laterWrites(topic, { topicId, partitions: partitions.length }, ends);
  });
  const acls = isFinished(metadata.image(), mirror()) ? await unfollowedAcls(run) : [];
  const names = all.map(({ name }) => name);
  return { count: promoted.size, notices: [...writes, ...uncopiedTopics(metadata.image(), mirror(), names), ...acls] };
}

/**
 * Finds the topics that the patterns of a mirror choose, and for which it creates no mirror topic. `planTopics` names those that it cannot
 * create. `names` are those at the source.
 */
function uncopiedTopics(image: MetadataImage, mirror: MirrorState, names: readonly string[]): Notice[] {
  const promoted = promotedTopics(image, mirror);
  const update = `"ottla mirror update ${mirror.name} --topics '${choiceOf(mirror).topics}'"`;
  const paused = mirror.isPaused ? `the mirror is paused; run "ottla mirror resume ${mirror.name}"` : undefined;
  const ofMirror = isFinished(image, mirror)
    ? `the mirror has ended with its promotion; ${update} begins a further stage`
    : paused;
  const ofDeleted =
    'it was promoted, and deleted or replaced here since; copy it with a new mirror, or leave it out with --exclude-topics';
  return [...chosenTopics(choiceOf(mirror), names)].flatMap((name) => {
    const reason = promoted.has(name) ? ofDeleted : ofMirror;
    const copying = image.links.get(topicByName(image, name)?.mirror?.link ?? '');
    if (reason === undefined || copying?.sourceClusterId === mirror.sourceClusterId) return [];
    return [warning('topic', name, `topic ${name} of the source is not copied, because ${reason}`)];
  });
}
