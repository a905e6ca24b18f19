/** Finds pages and sections by the words of their titles, pages also by their names, and both by their text. */
import { manualMatchesMax } from '../limits.ts';
import type { Topic } from './topics.ts';

const fillers: ReadonlySet<string> = new Set('a an and do for how i in is my of on or the to with'.split(' '));

/**
 * Finds the sections with a search word in their title, and the pages with one in their title or file name. They are ranked by the number
 * of matching words, including those in the name of the page, and then by how much of that name matches: "retry" begins with
 * `guides/retries`. In a tie, the guides come first.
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

/**
 * Full-text search, for words that are in no title, such as the name of an option. The text of subsections does not count for their parent.
 */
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
