/**
 * Spreads partition numbers over the members of a group. The assignor `copartitioned` uses it. Stream applications use it too, to learn
 * which member would get the partitions of another one.
 */

/** A member with the numbers that it has had. */
export interface NumberOwner {
  readonly id: string;
  readonly numbers: readonly number[];
}

/**
 * The owner of each number below `count`. Members get equally many and keep as many as possible. The result does not depend on the order
 * of the members or of their numbers.
 */
export function spreadPartitionNumbers(members: readonly NumberOwner[], count: number): string[] {
  if (members.length === 0) return [];
  const ordered = members
    .map(({ id, numbers }) => ({
      id,
      had: numbers.filter((number) => number < count).sort((one, other) => one - other),
    }))
    .sort((one, other) => other.had.length - one.had.length || (one.id < other.id ? -1 : 1));
  const owners = new Array<string | undefined>(count).fill(undefined);
  const vacanciesByRound: string[][] = [];
  for (const [index, { id, had }] of ordered.entries()) {
    const quota = Math.floor(count / ordered.length) + (index < count % ordered.length ? 1 : 0);
    const kept = had.filter((number) => owners[number] === undefined).slice(0, quota);
    for (const number of kept) owners[number] = id;
    for (let round = 0; round < quota - kept.length; round += 1) (vacanciesByRound[round] ??= []).push(id);
  }
  const nextOwners = vacanciesByRound.flat().values();
  return owners.map((owner) => owner ?? nextOwners.next().value ?? '');
}
