import type { TopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  deletedTopicsKept,
  emptyImage,
  imageHash,
  mayHaveForgottenDeletions,
  replayAll,
  snapshotRecords,
  wasDeleted,
} from '../../src/index.ts';

const idOf = (number: number): TopicId => (number * 7919).toString(16).padStart(32, 'a') as TopicId;
const deletions = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => ({ kind: 'topicDeleted', topicId: idOf(from + index) }) as const);

test('the latest deletions are remembered and the oldest forgotten, in the same way after a snapshot', () => {
  const image = replayAll(emptyImage, deletions(0, deletedTopicsKept + 5));
  const restored = replayAll(emptyImage, snapshotRecords(image));
  const more = deletions(deletedTopicsKept + 5, 2 * deletedTopicsKept);

  const later = replayAll(restored, more);

  expect(wasDeleted(restored.deletedTopics, idOf(0))).toBe(true);
  const few = replayAll(emptyImage, deletions(0, 5));
  expect([few, later].map(({ deletedTopics }) => mayHaveForgottenDeletions(deletedTopics))).toEqual([false, true]);
  const edge = [deletedTopicsKept - 1, deletedTopicsKept, 2 * deletedTopicsKept];
  expect(edge.map((number) => wasDeleted(later.deletedTopics, idOf(number)))).toEqual([false, true, false]);
  expect(imageHash(later)).toBe(imageHash(replayAll(image, more)));
});
