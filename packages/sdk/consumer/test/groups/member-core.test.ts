/** The order in which a member of a group releases and takes partitions. */
import { expect, test } from 'vitest';
import { MemberCore, type MemberEffect, type MemberPartition } from '../../src/groups/member-core.ts';

function topicPartitions(...partitions: readonly number[]): MemberPartition[] {
  return partitions.map((partition) => ({ topic: 't', topicId: 'id', partition, isAdded: false }));
}

function responded(assignment: number, ...partitions: readonly number[]) {
  return { kind: 'responded', epoch: assignment, assignment, partitions: topicPartitions(...partitions) } as const;
}

/** `take 0,1`, `send` … */
function words(effects: readonly MemberEffect[]): string[] {
  return effects.map((effect) =>
    'partitions' in effect
      ? `${effect.kind} ${effect.partitions.map(({ partition }) => partition).join()}`
      : effect.kind,
  );
}

function owned(core: MemberCore): number[] {
  return core.request.partitions.map(({ partition }) => partition);
}

/** A member that reads these partitions. */
function memberWith(...partitions: readonly number[]): MemberCore {
  const core = new MemberCore();
  core.step({ kind: 'subscribe' });
  core.step(responded(1, ...partitions));
  core.step({ kind: 'done' });
  return core;
}

test('a member releases partitions before it takes new ones, and then informs the coordinator', () => {
  const core = memberWith(0, 1);

  expect(words(core.step(responded(2, 1, 2)))).toEqual(['release 0']);
  expect(owned(core)).toEqual([0, 1, 2]);
  expect(words(core.step({ kind: 'done' }))).toEqual(['send', 'take 2']);
  expect(owned(core)).toEqual([1, 2]);
});

test('a partition that is assigned and revoked again during a release is never taken', () => {
  const core = memberWith(0);
  core.step(responded(2, 1));

  expect(core.step(responded(3))).toEqual([]);
  expect(words(core.step({ kind: 'done' }))).toEqual(['send']);
  expect(owned(core)).toEqual([]);
});

test('after a lost connection, no partition is taken without a new response', () => {
  const core = memberWith(0);
  core.step(responded(2, 1));
  core.step({ kind: 'disconnected' });

  expect(words(core.step({ kind: 'done' }))).toEqual(['send']);
  expect(core.request).toMatchObject({ epoch: 2, assignment: 0, partitions: [] });
  expect(words(core.step(responded(1, 1)))).toEqual(['take 1']);
});

test('a fenced member loses its partitions and joins as a new one', () => {
  const core = memberWith(0, 1);

  expect(words(core.step({ kind: 'fenced' }))).toEqual(['stop', 'lose 0,1']);
  expect(core.step(responded(2, 0))).toEqual([]);
  expect(words(core.step({ kind: 'done' }))).toEqual(['send']);
  expect(core.request).toEqual({ epoch: 0, assignment: 0, partitions: [] });
});

test('a member that is fenced while it takes partitions completes that first', () => {
  const core = new MemberCore();
  core.step({ kind: 'subscribe' });
  core.step(responded(1, 0));

  expect(words(core.step({ kind: 'fenced' }))).toEqual(['stop']);
  expect(words(core.step({ kind: 'done' }))).toEqual(['lose 0']);
  expect(words(core.step({ kind: 'done' }))).toEqual(['send']);
});

test('a member that is fenced while it releases or takes partitions stops reading at once', () => {
  const releasing = memberWith(0, 1);
  releasing.step(responded(2, 1));
  const taking = memberWith(0, 1);
  taking.step(responded(2, 0, 1, 2));

  expect(words(releasing.step({ kind: 'fenced' }))).toEqual(['stop']);
  expect(words(releasing.step({ kind: 'done' }))).toEqual(['lose 1']);
  expect(words(taking.step({ kind: 'fenced' }))).toEqual(['stop']);
  expect(words(taking.step({ kind: 'done' }))).toEqual(['lose 0,1,2']);
});

test('a member leaves after it has released everything', () => {
  const core = memberWith(0, 1);

  expect(words(core.step({ kind: 'leave' }))).toEqual(['release 0,1']);
  expect(core.isOutside).toBe(false);
  expect(words(core.step({ kind: 'done' }))).toEqual(['sendLeave']);
  expect(core.isOutside).toBe(true);
});

test('a member whose application hangs leaves immediately, and joins when the application continues', () => {
  const core = memberWith(0);

  expect(words(core.step({ kind: 'stalled' }))).toEqual(['sendLeave', 'stop', 'lose 0']);
  expect(core.step({ kind: 'done' })).toEqual([]);
  expect(core.isStalled).toBe(true);
  expect(words(core.step({ kind: 'resumed' }))).toEqual(['send']);
});
