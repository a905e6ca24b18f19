import { expect, test } from 'vitest';
import { Assignment } from '../../src/ownership/assignment.ts';
import { CommitQueue } from '../../src/ownership/commit-queue.ts';
import { ports } from '../batches.ts';
import { reading, topicPartition } from './owners.ts';

test('waiting commits of the finished records are one, but do not join a commit of chosen offsets', () => {
  const assignment = new Assignment(ports);
  reading(0, assignment);
  const queue = new CommitQueue(assignment);

  const chosen = queue.add([{ ...topicPartition, offset: 1 }]);
  const ofFinished = queue.add();

  expect(ofFinished).not.toBe(chosen);
  expect(queue.add()).toBe(ofFinished);
});
