/** Offsets are committed only behind records that the application has finished, and only while the partition is owned. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Assignment } from '../../src/ownership/assignment.ts';
import { CommitQueue } from '../../src/ownership/commit-queue.ts';
import { Delivery } from '../../src/ownership/delivery.ts';
import { ports } from '../batches.ts';
import { add, process, reading, take, topicPartition } from './owners.ts';

test('for any order in which records are finished, no offset above an unfinished one is committed', async () => {
  const property = fc.property(fc.shuffledSubarray([0, 1, 2, 3, 4, 5, 6, 7]), (finished) => {
    const owner = reading(0);
    const works = Array.from({ length: 8 }, () => add(owner));
    for (const work of works) owner.start(work);

    for (const offset of finished) owner.finish(works[offset]!);

    const first = works.findIndex((_, offset) => !finished.includes(offset));
    const end = first < 0 ? works.length : first;
    expect(owner.uncommitted?.offset).toBe(end === 0 ? undefined : end);
  });
  await fc.assert(property);
});

test('a failed record is the first of the unfinished ones', () => {
  const owner = reading(5);
  const [first, second] = [add(owner), add(owner)];
  owner.start(first);
  process(owner, second);
  owner.finish(first, 'failed');

  expect(owner.uncommitted).toBeUndefined();
  owner.rewind();
  expect(owner.state.position?.offset).toBe(5);
});

test('a reassigned partition waits for its current record and starts no other', () => {
  const owner = reading(0);
  const [running, waiting] = [add(owner), add(owner)];
  owner.start(running);

  owner.release();
  expect([owner.isDrained, owner.start(waiting)]).toEqual([false, false]);
  owner.finish(running);

  expect([owner.isDrained, owner.uncommitted?.offset]).toEqual([true, 1]);
});

test('records from before a seek back have no effect on the offset to commit', () => {
  const owner = reading(7);
  const old = add(owner);
  owner.start(old);
  owner.seek(2);
  owner.finish(old);

  expect(owner.uncommitted?.offset).toBe(2);
});

test('FAULT-136: returned records are committed only after the application requests more', () => {
  const owner = reading(0);
  const delivery = new Delivery();

  delivery.begin(take(owner, 2));
  expect(owner.uncommitted).toBeUndefined();
  delivery.end();
  delivery.begin(take(owner, 1));

  expect(owner.uncommitted?.offset).toBe(2);
});

test('the record at which a loop was interrupted is not finished', () => {
  const owner = reading(4);
  const delivery = new Delivery();
  delivery.begin(take(owner, 1));
  delivery.interrupt();

  expect(delivery.end()).toBe(true);
  expect(owner.state.position?.offset).toBe(4);
});

test('an offset that the application has committed itself is not replaced by a lower one', () => {
  const owner = reading(0);
  process(owner);
  owner.start(add(owner));

  owner.committed(2, true);
  const afterCommit = owner.uncommitted;
  owner.seek(0);

  expect(afterCommit).toBeUndefined();
  expect(owner.uncommitted?.offset).toBe(0);
});

test('after a truncation of the log, offsets below the committed one are committed', () => {
  const owner = reading(4);
  process(owner);
  owner.committed(5, true);

  owner.state.setPosition(2, undefined, 1);
  process(owner, add(owner, 2));

  expect(owner.uncommitted).toEqual({ ...topicPartition, offset: 3, leaderEpoch: 2 });
});

test('a commit of an ended ownership is not sent, although the partition has come back', () => {
  const assignment = new Assignment(ports);
  const queue = new CommitQueue(assignment);
  process(reading(0, assignment));
  queue.add();
  queue.begin();
  const before = queue.attempt();

  reading(7, assignment);

  expect(before).toMatchObject([{ offset: 1, topicId: 'id' }]);
  expect(queue.attempt()).toEqual([]);
});

test('commits wait for the one in flight, and those of the finished records do not pile up', () => {
  const queue = new CommitQueue(new Assignment(ports));
  const first = queue.add();
  queue.begin();

  const waiting = new Set([queue.add(), queue.add(), queue.add()]);

  expect([waiting.size, waiting.has(first), queue.begin()]).toEqual([1, false, undefined]);
  queue.end('failed');
  expect([queue.begin()]).toEqual([...waiting]);
});
