/**
 * Renamings of members and partitions. Two states that differ only in these names have the same future, so the search
 * visits one of them.
 */

/** The size of a group: at most three members and three partitions. */
export interface GroupSize {
  readonly members: number;
  readonly partitions: number;
}

/** New numbers for members and partitions. A set of partitions is a number with one bit for each of them. */
export interface Renaming {
  readonly index: number;
  /** The new number of each member. */
  readonly members: readonly number[];
  /** The new name of each set of partitions. */
  readonly sets: readonly number[];
}

const orders = [
  [0, 1, 2],
  [0, 2, 1],
  [1, 0, 2],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0],
] as const;

/** The number of sets of three partitions. */
export const setCount = 8;

export class Renamings {
  /** The first one changes nothing. */
  readonly all: readonly Renaming[];
  readonly #combined: readonly (readonly Renaming[])[];

  constructor({ members, partitions }: GroupSize) {
    this.all = ordersOf(members)
      .flatMap((ofMembers) => ordersOf(partitions).map((order) => ({ members: ofMembers, sets: renamedSets(order) })))
      .map((renaming, index) => ({ ...renaming, index }));
    const byName = new Map(this.all.map((renaming) => [nameOf(renaming), renaming]));
    this.#combined = this.all.map((first) =>
      this.all.map((second) => {
        const both = {
          members: first.members.map((member) => second.members[member] ?? member),
          sets: first.sets.map((set) => second.sets[set] ?? set),
        };
        return byName.get(nameOf(both)) ?? first;
      }),
    );
  }

  get none(): Renaming {
    return this.all[0]!;
  }

  /** Both, one after the other. */
  combined(first: Renaming, second: Renaming): Renaming {
    return this.#combined[first.index]![second.index]!;
  }

  inverse(renaming: Renaming): Renaming {
    return this.all.find((other) => this.combined(renaming, other) === this.none) ?? this.none;
  }
}

/** The orders of the first `count` numbers. The others stay where they are. */
function ordersOf(count: number): readonly (readonly number[])[] {
  return orders.filter((order) => order.every((target, index) => index < count || target === index));
}

function renamedSets(order: readonly number[]): readonly number[] {
  return Array.from({ length: setCount }, (_, set) =>
    order.reduce((renamed, target, partition) => renamed | (((set >> partition) & 1) << target), 0),
  );
}

const nameOf = ({ members, sets }: Omit<Renaming, 'index'>): string => `${members.join()}/${sets.join()}`;
