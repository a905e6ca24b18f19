/** The size of a group and of its topic. */
export interface GroupSize {
  readonly members: number;
  readonly partitions: number;
}

/** Also of the comparison with Kafka. */
export const groupSizes: Readonly<Record<'usual' | 'quick', GroupSize>> = {
  usual: { members: 10, partitions: 900 },
  quick: { members: 2, partitions: 10 },
};
