/** A replica has refused the first batch of a producer. If it leads a moment later, the second batch must not overtake it (FAULT-920). */
import type { Offset } from '@ottla/base';
import { expect, it } from 'vitest';
import type { PartitionLog } from '../src/partition-log.ts';
import { batch, Rig } from './rig.ts';

const numbered = (sequence: number, id = 1): Uint8Array =>
  batch({ values: ['a'], producer: { id, epoch: 0, sequence } });

/** The log has two batches of another producer. */
async function afterRefusal(): Promise<{ rig: Rig; log: PartitionLog }> {
  const rig = new Rig();
  const log = await rig.log();
  for (const sequence of [0, 1]) await rig.store(log, numbered(sequence, 2));
  log.producers.noteRefused(numbered(0));
  return { rig, log };
}

const history = { epochs: [], producers: { hasForgotten: false, producers: [] } };

it.each<[string, (log: PartitionLog) => Promise<unknown>]>([
  ['loses its last batch', (log) => log.truncateTo(1 as Offset)],
  ['loses all batches', (log) => log.truncateTo(0 as Offset)],
  ['starts anew with the producers from the bucket', (log) => log.startAt(7 as Offset, history)],
])('the refused batch still comes first when the log %s', async (_, change) => {
  const { rig, log } = await afterRefusal();

  await rig.run(change(log));

  expect([1, 0, 1].map((sequence) => rig.append(log, numbered(sequence)).kind)).toEqual([
    'refused',
    'appended',
    'appended',
  ]);
});

it.each<[string, (log: PartitionLog) => Promise<unknown>]>([
  ['is truncated', (log) => log.truncateTo(1 as Offset)],
  ['is truncated with all other batches', (log) => log.truncateTo(0 as Offset)],
  ['is removed for a leader with an empty log', (log) => log.startAt(0 as Offset)],
])('an uncommitted first batch still comes first when it %s', async (_, change) => {
  const rig = new Rig();
  const log = await rig.log();
  await rig.store(log, numbered(0, 2));
  await rig.store(log, numbered(0));

  await rig.run(change(log));

  expect([1, 0, 1].map((sequence) => rig.append(log, numbered(sequence)).kind)).toEqual([
    'refused',
    'appended',
    'appended',
  ]);
});

it('a log that is truncated to its start asks for the removed batch, and not for a deleted one', async () => {
  const rig = new Rig();
  const log = await rig.log();
  for (const sequence of [0, 1]) await rig.store(log, numbered(sequence));
  log.noteHighWatermark(1 as Offset);
  await rig.run(log.deleteRecordsBefore(1 as Offset));

  await rig.run(log.truncateTo(1 as Offset));

  expect([2, 1].map((sequence) => rig.append(log, numbered(sequence)).kind)).toEqual(['refused', 'appended']);
});

it.each([
  ['in a standby', { pointEnds: [1] }, 0],
  ['after an unclean election', {}, 2],
])('a log that is cut back %s asks for no acknowledged batch', async (_, settings, highWatermark) => {
  const rig = new Rig();
  const log = await rig.log();
  log.configure({ ...rig.settings, ...settings });
  await rig.store(log, numbered(0, 2));
  await rig.store(log, numbered(0));
  log.noteHighWatermark(highWatermark as Offset);

  await rig.run(log.truncateTo(1 as Offset));

  expect(rig.append(log, numbered(1)).kind).toBe('appended');
});

it('a log that skips deleted batches forgets the refusal, because the retry may be among them', async () => {
  const { rig, log } = await afterRefusal();

  await rig.run(log.startAt(7 as Offset));

  expect(rig.append(log, numbered(5)).kind).toBe('appended');
});
