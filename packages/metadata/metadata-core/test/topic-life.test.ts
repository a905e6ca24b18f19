import { firstLife, isValidPosition, sharedEndOffset, type TopicLife } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { emptyImage, lifeOf, replayAll, restoredLife, snapshotRecords, topicByName } from '../src/index.ts';
import { continuedLivesMax } from '../src/limits.ts';
import { clusterOf, createTopics, newTopic, run } from './cluster-of-tests.ts';

const a = firstLife('a');

test('a position is valid up to the end of the point, and stale above it', () => {
  const b = restoredLife('b', { life: a, endOffsets: [100] }, a);

  expect(isValidPosition(b, { lifeId: 'a', partition: 0, endOffset: 100 })).toBe(true);
  expect(isValidPosition(b, { lifeId: 'a', partition: 0, endOffset: 101 })).toBe(false);
  expect(isValidPosition(b, { lifeId: undefined, partition: 0, endOffset: 101 })).toBe(false);
  expect(isValidPosition(b, { lifeId: 'a', partition: 1, endOffset: 1 })).toBe(false);
  expect(isValidPosition(b, { lifeId: 'b', partition: 0, endOffset: 101 })).toBe(true);
  expect(isValidPosition(b, { lifeId: 'other', partition: 0, endOffset: 1 })).toBe(false);
});

test('after any chain of replacements, no life shares too much, and source, origin and replaced life are exact', async () => {
  const step = fc.record({ source: fc.nat(), end: fc.nat() });
  const property = fc.property(fc.array(step, { maxLength: 10 }), (steps) => {
    const first = { life: a, records: ['a', 'a', 'a', 'a'] };
    const lives = [first];
    for (const [index, { source, end }] of steps.entries()) {
      const from = lives[source % lives.length] ?? first;
      const endOffset = end % (from.records.length + 1);
      const id = `life-${index}`;
      const life = restoredLife(id, { life: from.life, endOffsets: [endOffset] }, lives.at(-1)?.life);
      const records = [...from.records.slice(0, endOffset), id, id, id];
      for (const other of lives) {
        const common = records.findIndex((one, at) => one !== other.records[at]);
        const shared = sharedEndOffset(life, other.life.id, 0);
        expect(shared).toBeLessThanOrEqual(common);
        if ([from, first, lives.at(-1)].includes(other)) expect(shared).toBe(common);
      }
      lives.push({ life, records });
    }
  });

  await fc.assert(property, { numRuns: 300 });
});

test('a long chain forgets old lives, but not its origin', () => {
  let life: TopicLife = a;
  for (let index = 0; index < 40; index += 1) life = restoredLife(`life-${index}`, { life, endOffsets: [7] }, life);

  expect(life.continues).toHaveLength(continuedLivesMax + 1);
  expect(sharedEndOffset(life, undefined, 0)).toBe(7);
  expect(sharedEndOffset(life, 'life-0', 0)).toBe(0);
});

test('a position without a life is stale in a topic that is created again, also after a snapshot', () => {
  const first = run(clusterOf([undefined]), createTopics(newTopic('t'))).image;
  const deleted = run(first, { kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }).image;

  const { image } = run(
    replayAll(emptyImage, [...snapshotRecords(deleted)]),
    createTopics(newTopic('t'), newTopic('u')),
  );

  expect(['t', 'u'].map((name) => sharedEndOffset(lifeOf(topicByName(image, name)!), undefined, 0))).toEqual([
    0,
    Infinity,
  ]);
});
