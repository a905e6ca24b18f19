/** Finds pages and sections by the words of their titles, pages also by their names, and both by their text. */
import { manualMatchesMax } from '../limits.ts';
import type { Topic } from './topics.ts';

const fillers: ReadonlySet<string> = new Set('a an and do for how i in is my of on or the to with'.split(' '));

/**
 * The topics with one of the words in their title, and the pages with one in their file name, the best first. A further word of a section
 * also counts if the name of its page has it. Among topics with as many words, a page about them wins, so "retry" begins with
 * `guides/retries`. Otherwise the guides come first.
 */
export function searchTopics(topics: readonly Topic[], typed: string): readonly Topic[] {
  const wanted = stemsOf(typed);
  const countIn = (text: string): number => {
    const stems = stemsOf(text);
    return wanted.filter((word) => stems.includes(word)).length;
  };
  // For "retry", the page `retries` comes before `consumer-retries`.
  const shareIn = (page: string): number => countIn(page) / page.split('-').length;
  return topics
    .filter(({ name, title }) => countIn(name.includes('#') ? title : `${name.replace(/.*\//, '')} ${title}`) > 0)
    .map((topic) => ({
      topic,
      words: countIn(`${topic.name} ${topic.title}`),
      ofPage: shareIn(topic.name.replace(/#.*/, '')),
    }))
    .sort((one, other) => other.words - one.words || other.ofPage - one.ofPage)
    .slice(0, manualMatchesMax)
    .map(({ topic }) => topic);
}

/** The topics that have the text outside of their subsections, for the name of an option, which is in no title. */
export function topicsWithText(topics: readonly Topic[], typed: string): readonly Topic[] {
  const wanted = typed.toLowerCase();
  const found = topics.flatMap((topic, index) => {
    const next = topic.lines.indexOf(topics[index + 1]?.lines[0] ?? '\n', 1);
    const text = topic.lines.slice(0, next === -1 ? undefined : next).join('\n');
    return text.toLowerCase().includes(wanted) ? [topic] : [];
  });
  return found.slice(0, manualMatchesMax);
}

/** The words without their endings: "retry", "retries" and "retrying" are all "retr". "embedded" loses its doubled letter too. */
function stemsOf(text: string): readonly string[] {
  const words = text.toLowerCase().match(/[a-z\d]+/g) ?? [];
  return words
    .filter((word) => !fillers.has(word))
    .map((word) => word.replace(/(?<=..)([bdgmnpt])\1(ing|ed)$/, '$1').replace(/(?<=...)(y?ing|i?e[sd]|[sey])$/, ''));
}
