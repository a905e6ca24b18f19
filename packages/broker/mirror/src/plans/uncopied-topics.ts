/** Finds the topics that the patterns of a mirror choose, and for which it creates no mirror topic. `planTopics` names those that it cannot create. */
import { type MetadataImage, type MirrorState, topicByName } from '@ottla/metadata-core';
import { choiceOf, chosenTopics, isFinished, promotedTopics } from './choice.ts';
import { type Notice, warning } from './notices.ts';

/** `names` are those at the source. */
export function uncopiedTopics(image: MetadataImage, mirror: MirrorState, names: readonly string[]): Notice[] {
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
