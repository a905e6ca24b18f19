/** The rule by which the metrics and `ottla doctor` count partitions without all replicas. */
import type { BrokerId, LeaderEpoch } from '@ottla/base';
import type { PartitionState } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { countLed } from '../../src/partition/led-partitions.ts';

interface Drawn {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly adding?: readonly number[];
  readonly isLeader?: boolean;
  readonly hasEnoughReplicas?: boolean;
}

function partition({ replicas, isr, adding, isLeader = true, hasEnoughReplicas = true }: Drawn) {
  const state: PartitionState = {
    replicas: replicas as BrokerId[],
    isr: isr as BrokerId[],
    eligibleLeaders: [],
    leader: 1 as BrokerId,
    leaderEpoch: 0 as LeaderEpoch,
    partitionEpoch: 0,
    recovering: false,
    ...(adding === undefined ? {} : { reassignment: { adding: adding as BrokerId[], removing: [] } }),
  };
  return { isLeader, hasEnoughReplicas, state };
}

test('a partition is under-replicated while a replica is not in sync', () => {
  const whole = partition({ replicas: [1, 2, 3], isr: [1, 2, 3] });
  const behind = partition({ replicas: [1, 2, 3], isr: [1, 2] });
  const tooFew = partition({ replicas: [1, 2, 3], isr: [1], hasEnoughReplicas: false });

  expect(countLed([whole, behind, tooFew])).toEqual({ leading: 3, underReplicated: 2, underMinIsr: 1 });
});

test('a move that copies a replica does not make a partition under-replicated', () => {
  const moving = partition({ replicas: [1, 2, 3, 4], isr: [1, 2, 3], adding: [4] });
  const movingWithoutOne = partition({ replicas: [1, 2, 3, 4], isr: [1, 2], adding: [4] });

  expect(countLed([moving])).toMatchObject({ underReplicated: 0 });
  expect(countLed([movingWithoutOne])).toMatchObject({ underReplicated: 1 });
});

test('only partitions that this broker leads count', () => {
  const followed = partition({ replicas: [1, 2], isr: [1], isLeader: false, hasEnoughReplicas: false });

  expect(countLed([followed])).toEqual({ leading: 0, underReplicated: 0, underMinIsr: 0 });
});
