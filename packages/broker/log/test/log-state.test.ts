/** The owners of a log's state refuse changes that break their invariants. */
import { AssertionError } from '@ottla/base';
import { expect, it } from 'vitest';
import { Segment } from '../src/segments/segment.ts';
import { LogOffsets } from '../src/state/log-offsets.ts';
import { SegmentList } from '../src/state/segment-list.ts';

/** The records from 10 to 20 are durable, those up to 30 are written, and those up to 40 are appended. */
function offsets(): LogOffsets {
  const made = new LogOffsets();
  made.reset(10, 20);
  made.noteAppended(40);
  made.noteWritten(30);
  return made;
}

/** Segments at 0, 10 and 20 with ten records each. */
function segments(): SegmentList {
  const made = new SegmentList();
  made.beginAt(0);
  for (const end of [10, 20, 30]) {
    made.active.settle(100, end);
    if (end < 30) made.roll(end);
  }
  return made;
}

function compacted(baseOffset: number, endOffset: number): Segment {
  const segment = new Segment(baseOffset, 1);
  segment.settle(50, endOffset);
  return segment;
}

it.each<[string, (log: LogOffsets) => void]>([
  ['an append below the end', (log) => log.noteAppended(40)],
  ['a write of records that were not appended', (log) => log.noteWritten(41)],
  ['a sync of records that were not written', (log) => log.noteSynced(31)],
  ['a durable end above the written one', (log) => log.noteDurable(31)],
  ['a start that goes back', (log) => log.raiseStart(9)],
  ['a start above the durable end', (log) => log.raiseStart(21)],
  ['a truncation below the start', (log) => log.truncateAt(9)],
])('the offsets refuse %s', (_, change) => {
  expect(() => change(offsets())).toThrow(AssertionError);
});

it('a new start takes the local start and the high watermark with it, and a truncation lowers all ends', () => {
  const log = offsets();

  log.raiseStart(15);
  const raised = [log.start, log.localStart, log.highWatermark];
  log.raiseHighWatermark(99);
  log.truncateAt(18);

  expect(raised).toEqual([15, 15, 15]);
  expect([log.highWatermark, log.durableEnd, log.syncedEnd, log.writtenEnd, log.end]).toEqual([18, 18, 18, 18, 18]);
});

it.each<[string, (list: SegmentList) => void]>([
  ['a new segment inside the active one', (list) => list.roll(29)],
  ['a compaction that changes the end', (list) => list.replace(list.below(20), compacted(0, 19))],
  ['a compaction of a deleted segment', (list) => list.replace(list.removeBelow(10), compacted(0, 10))],
  ['a write of bytes that were not appended', (list) => list.active.noteWritten(1, 31)],
])('the segments refuse %s', (_, change) => {
  expect(() => change(segments())).toThrow(AssertionError);
});

it('the active segment stays when all records are deleted', () => {
  const list = segments();

  const gone = list.removeBelow(30);

  expect([gone, list.all].map((some) => some.map(({ baseOffset }) => baseOffset))).toEqual([[0, 10], [20]]);
  expect(() => list.removeActive()).toThrow(AssertionError);
});
