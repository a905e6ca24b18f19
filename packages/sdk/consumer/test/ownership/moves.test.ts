/** The offset to commit when a seek, an abort or a late response moves the position of a partition. */
import { expect, test } from 'vitest';
import { Assignment } from '../../src/ownership/assignment.ts';
import { spanOf } from '../../src/ownership/delivery.ts';
import type { Ownership, Work } from '../../src/ownership/ownership.ts';
import { ports } from '../batches.ts';
import { add, process, reading, take, topicPartition } from './owners.ts';

const startAt = (kind: 'committed' | 'lookedUp', offset: number) => ({ kind, offset, leaderEpoch: 2 });
const opened = (): Ownership => new Assignment(ports).open(topicPartition, { topicId: 'id', commitsStart: true });

function runBatch(owner: Ownership, count: number): Work {
  const work = owner.add(spanOf(take(owner, count)));
  owner.start(work);
  return work;
}

test.each([
  ['seek', (owner: Ownership) => owner.seek(9), 9],
  ['seekToBeginning', (owner: Ownership) => owner.restart('earliest'), undefined],
])('a committed offset that arrives after %s does not move the position', (_, move, offset) => {
  const owner = new Assignment(ports).open(topicPartition);

  move(owner);
  owner.restored(startAt('committed', 5));

  expect([owner.state.position?.offset, owner.mayTake]).toEqual([offset, true]);
});

test.each(['committed', 'lookedUp'] as const)('a %s start keeps its leader epoch, to detect a truncation', (kind) => {
  const owner = opened();

  owner.restored(startAt(kind, 5));

  expect(owner.processed).toEqual({ ...topicPartition, offset: 5, leaderEpoch: 2 });
});

test('a seek in the rebalance listener replaces the start, and records wait only for that listener', () => {
  const owner = opened();
  owner.restored(startAt('lookedUp', 5));
  owner.announce();

  owner.seek(2);
  expect(owner.mayTake).toBe(false);
  owner.read();

  expect(owner.mayTake).toBe(true);
});

test('an ownership that has ended is not revived by a listener, a seek, an abort or a release', () => {
  const owner = reading(0);
  process(owner);
  owner.end();

  owner.read();
  owner.seek(1);
  owner.restore();
  owner.release();

  expect([owner.isOwned, owner.uncommitted]).toEqual([false, undefined]);
});

test('only the commit of the start itself lets records follow it', () => {
  const owner = opened();
  owner.restored(startAt('lookedUp', 5));

  owner.committed(3, false);

  expect(owner.awaitsCommit).toBe(true);
});

test('a reset below an offset that the application has committed is committed too', () => {
  const owner = reading(9);
  owner.committed(9, true);

  owner.state.setPosition(2);
  owner.lookedUp('policy');

  expect(owner.uncommitted?.offset).toBe(2);
});

test('an automatic commit that is stored after a seek back does not keep the lower offset from being committed', () => {
  const owner = reading(9);

  owner.seek(2);
  owner.committed(9, false);

  expect(owner.uncommitted?.offset).toBe(2);
});

test.each([
  ['earliest', 5],
  ['latest', 7],
] as const)('while the %s offset is looked up, the offset to commit is %i', (rule, offset) => {
  const owner = reading(5);
  runBatch(owner, 1);
  add(owner);

  owner.restart(rule);

  expect([owner.delivered?.offset, owner.processed?.offset]).toEqual([offset, 5]);
});

test('a handler that seeks to the beginning and then fails does not undo its seek', () => {
  const owner = reading(5);
  const work = runBatch(owner, 1);

  owner.restart('earliest');
  owner.state.setPosition(0);
  expect(owner.uncommitted?.offset).toBe(0);
  owner.finish(work, 'failed');
  owner.rewind();

  expect(owner.state.position?.offset).toBe(0);
});

test('a handler that seeks into its batch and then fails continues there', () => {
  const owner = reading(5);
  const work = runBatch(owner, 3);

  owner.seek(7);
  owner.finish(work, 'failed');
  owner.rewind();

  expect(owner.state.position?.offset).toBe(7);
});

test.each([
  [2, true],
  [3, false],
])('with record 1 running, a seek to %i keeps the waiting record 0 of another key: %s', (offset, isKept) => {
  const owner = reading(0);
  const waiting = add(owner);
  owner.start(add(owner));

  owner.seek(offset);

  expect(owner.start(waiting)).toBe(isKept);
});

test.each([
  ['earliest', 'earliest'],
  ['latest', undefined],
] as const)('between a retry and a seek to the %s offset, the lower one applies', (rule, lookUp) => {
  const owner = reading(5);
  owner.start(add(owner));
  owner.restart(rule);

  owner.seek(5, true);

  expect(owner.state.startAt).toBe(lookUp);
});

test.each([
  [3, 5],
  [7, 7],
  [8, 8],
])('if a transaction commits %i and the batch 5 to 7 then fails, the partition continues at %i', (offset, next) => {
  const owner = reading(5);
  const work = runBatch(owner, 3);

  owner.transacted(offset);
  owner.finish(work, 'failed');
  owner.rewind();

  expect(owner.state.position?.offset).toBe(next);
});

test('the offset of a transaction is not replaced by a lower one while its handler still runs', () => {
  const owner = reading(5);
  runBatch(owner, 3);

  owner.transacted(8);

  expect(owner.uncommitted).toBeUndefined();
});

test('an abort drops the waiting records', () => {
  const owner = reading(0);
  owner.finish(runBatch(owner, 3));
  const waiting = add(owner);

  owner.restore();
  owner.restored(startAt('committed', 0));

  expect([owner.start(waiting), owner.delivered?.offset, owner.hasUncommittedRecords]).toEqual([false, 0, false]);
});

test('an abort without a committed offset returns to the first position, and not to the new end of the log', () => {
  const idle = new Assignment(ports).open(topicPartition);
  idle.restored(startAt('lookedUp', 5));
  const moved = new Assignment(ports).open(topicPartition);
  moved.seek(5);
  process(moved);

  for (const owner of [idle, moved]) {
    owner.restore();
    owner.restored(startAt('lookedUp', 9));

    expect(owner.state.position?.offset).toBe(5);
  }
});

test('an abort leaves a partition alone whose rebalance listener is still running', () => {
  const owner = opened();
  owner.restored(startAt('committed', 5));

  owner.restore();

  expect(owner.state.position?.offset).toBe(5);
});

test('after a partition has come back, only the offsets of the records that still run count as lost', () => {
  const assignment = new Assignment(ports);
  const lost = reading(5, assignment);
  runBatch(lost, 3);
  runBatch(lost, 1);

  reading(0, assignment);

  const offsets = [5, 6, 7, 8, 9, 10];
  expect(offsets.filter((offset) => assignment.ofCommit({ ...topicPartition, offset }) === lost)).toEqual([6, 7, 8, 9]);
});

test('a seek after an abort does not cancel a release', () => {
  const owner = reading(0);
  owner.release();

  owner.restore();
  owner.seek(1);

  expect(owner.mayTake).toBe(false);
});

test('a transaction needs to cover only the records that were received since the last abort', () => {
  const owner = reading(0);
  expect(owner.hasUncommittedRecords).toBe(false);
  owner.finish(runBatch(owner, 3));
  owner.restore();
  owner.restored(startAt('committed', 0));
  process(owner);

  owner.transacted(1);

  expect(owner.hasUncommittedRecords).toBe(false);
});

test('a failure and an abort return to a position with its leader epoch', () => {
  const owner = new Assignment(ports).open(topicPartition);
  owner.restored(startAt('lookedUp', 5));
  owner.finish(runBatch(owner, 1), 'failed');

  owner.rewind();
  expect(owner.processed).toMatchObject({ offset: 5, leaderEpoch: 2 });
  owner.restore();
  owner.restored({ kind: 'unknown', rule: 'policy' });

  expect(owner.processed).toMatchObject({ offset: 5, leaderEpoch: 2 });
});

test('a seek to a waiting record does not process it twice', () => {
  const owner = reading(0);
  const waiting = add(owner);
  owner.start(add(owner));

  owner.seek(0);

  expect([owner.start(waiting), owner.state.position?.offset]).toEqual([false, 0]);
});

test('a partition that arrives after the subscription has dropped its topic returns no records', () => {
  const assignment = new Assignment(ports);

  assignment.want((topic) => topic !== topicPartition.topic);

  expect(reading(0, assignment).mayTake).toBe(false);
});
