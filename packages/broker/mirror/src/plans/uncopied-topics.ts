/** Finds the topics that the patterns of a link choose, and for which it creates no mirror. `planTopics` names those that it cannot create. */
import { type MetadataImage, type MirrorLink, topicByName } from '@ottla/metadata-core';
import { choiceOf, chosenTopics, isFinished, promotedTopics } from './choice.ts';
import { type Notice, warning } from './notices.ts';

/** `names` are those at the source. */
export function uncopiedTopics(image: MetadataImage, link: MirrorLink, names: readonly string[]): Notice[] {
  const promoted = promotedTopics(image, link);
  const update = `"ottla mirror update ${link.name} --topics '${choiceOf(link).topics}'"`;
  const paused = link.isPaused ? `the mirror is paused; run "ottla mirror resume ${link.name}"` : undefined;
  const ofLink = isFinished(image, link)
    ? `the mirror has ended with its promotion; ${update} begins a further stage`
    : paused;
  const ofDeleted =
    'it was promoted, and deleted or replaced here since; copy it with a new mirror, or leave it out with --exclude-topics';
  return [...chosenTopics(choiceOf(link), names)].flatMap((name) => {
    const reason = promoted.has(name) ? ofDeleted : ofLink;
    const copying = image.links.get(topicByName(image, name)?.mirror?.link ?? '');
    if (reason === undefined || copying?.sourceClusterId === link.sourceClusterId) return [];
    return [warning('topic', name, `topic ${name} of the source is not copied, because ${reason}`)];
  });
}
