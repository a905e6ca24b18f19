/** Partitions, nodes and counts in messages for people. */

interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Partitions or topics named in one sentence. The others are only counted. */
const namedMax = 12;

/** `partitions 1, 4 of orders`. All partitions must be of one topic. */
export function partitionsText(partitions: readonly NamedPartition[]): string {
  const numbers = partitions.map(({ partition }) => partition).sort((one, other) => one - other);
  const more = numbers.length > namedMax ? ` and ${numbers.length - namedMax} more` : '';
  const named = numbers.slice(0, namedMax).join(', ');
  return `partition${numbers.length === 1 ? '' : 's'} ${named}${more} of ${partitions[0]?.topic ?? ''}`;
}

/** `partitions 1, 4 of orders, partition 0 of payments`. */
export function partitionsByTopicText(partitions: readonly NamedPartition[]): string {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  const named = [...topics.values()].slice(0, namedMax).map(partitionsText).join(', ');
  return topics.size > namedMax ? `${named} and partitions of ${topics.size - namedMax} more topics` : named;
}

/** `topic orders`, `topics orders, payments`. */
export function topicsText(names: readonly string[]): string {
  const more = names.length > namedMax ? ` and ${names.length - namedMax} more` : '';
  return `topic${names.length === 1 ? '' : 's'} ${names.slice(0, namedMax).join(', ')}${more}`;
}

/** `node 2`, `nodes 2, 3`, each once and in order. */
export function nodesText(nodeIds: readonly number[]): string {
  const ids = [...new Set(nodeIds)].sort((one, other) => one - other);
  return `node${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`;
}

/** `1 partition`, `2 partitions`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
