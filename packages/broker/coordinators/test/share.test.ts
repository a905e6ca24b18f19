/** The stored state of share groups: who may write it, and what a later coordinator reads. */
import { ErrorCode, type TopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  type CoordinatorRecord,
  GroupCoordinator,
  type GroupInput,
  type GroupMemory,
  groupSettingsDefault,
  type TopicsView,
} from '../src/index.ts';

const topicId = '1'.repeat(32) as TopicId;
const topics: TopicsView = { find: () => ({ id: topicId, partitions: 1 }), nameOf: () => 't', names: () => ['t'] };
const now = { monotonicMs: 0, wallMs: 0 };
const progress = { nextOffset: 600, startOffset: 3, keptOffset: 3, lostRecords: 2, lostAtMs: 7, isBusy: true };
const page = (index: number, ...bytes: number[]) => ({ index, bytes: Uint8Array.from(bytes) });

function coordinatorOf(log: CoordinatorRecord[], bytesMax = Infinity, view = topics) {
  const memory: GroupMemory = { bytesMax, usedBytes: 0 };
  const coordinator = new GroupCoordinator(groupSettingsDefault, () => 'id', view, memory);
  for (const record of log) expect(coordinator.replay(record)).toBe(true);
  coordinator.started(now);
  const ask = (kind: GroupInput['kind'], fields: object = {}): unknown => {
    const effects = coordinator.handle(
      { kind, to: 1, groupId: 'g', topicId, partition: 0, ...fields } as GroupInput,
      now,
    );
    for (const effect of effects) if (effect.kind === 'append') log.push(...effect.records);
    return effects.find((effect) => effect.kind === 'reply')?.reply;
  };
  return {
    memory,
    ask,
    expire: () => coordinator.expired('', now).flatMap((effect) => (effect.kind === 'append' ? effect.records : [])),
    beat: (memberEpoch: number) =>
      ask('shareHeartbeat', {
        memberId: 'm',
        memberEpoch,
        rackId: null,
        topics: ['t'],
        clientId: '',
        clientHost: '',
        readsFromStart: false,
      }),
    load: (owner: string, leaderEpoch: number, fromPage = 0) => ask('loadShare', { owner, leaderEpoch, fromPage }),
    write: (owner: string, sequence: number, ...pages: object[]) =>
      ask('writeShare', { owner, sequence, progress, pages }),
  };
}

function compacted(log: readonly CoordinatorRecord[]): CoordinatorRecord[] {
  const last = new Map(log.map((record) => [record.key.join(), record]));
  return log.filter((record) => last.get(record.key.join()) === record && record.value !== undefined);
}

test('only the last load may write, and only with a higher number (FAULT-207)', () => {
  const { beat, load, write } = coordinatorOf([]);
  beat(0);
  load('old', 1);
  expect(write('old', 2, page(0, 1))).toBe(ErrorCode.NONE);
  expect(write('old', 1, page(0, 9))).toBe(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);

  expect(load('new', 2)).toMatchObject({ head: { ...progress, writtenEpoch: 1 }, pages: [page(0, 1)] });

  expect([write('old', 3), load('older', 1)]).toEqual([ErrorCode.FENCED_STATE_EPOCH, ErrorCode.FENCED_LEADER_EPOCH]);
});

test('a later coordinator has the same state from the compacted log, and none after a deletion', () => {
  const log: CoordinatorRecord[] = [];
  const first = coordinatorOf(log);
  first.beat(0);
  first.load('a', 1);
  first.write('a', 1, page(0, 1), page(1, 2), page(2, 3));
  first.write('a', 2, page(1), page(2, 4));
  first.beat(-1);

  const later = coordinatorOf(compacted(log));

  expect(later.ask('describeShare')).toEqual(first.ask('describeShare'));
  expect(later.load('a', 1)).toMatchObject({ pages: [page(0, 1), page(2, 4)] });
  expect(later.memory.usedBytes).toBe(first.memory.usedBytes);
  expect(first.ask('delete')).toBe(ErrorCode.NONE);
  expect([compacted(log), first.memory.usedBytes, coordinatorOf(log).ask('list')]).toEqual([[], 0, []]);
});

test('the state of a topic that was deleted while no coordinator was loaded expires', () => {
  const log: CoordinatorRecord[] = [];
  const first = coordinatorOf(log);
  first.beat(0);
  first.load('a', 1);
  first.write('a', 1, { index: 0, bytes: new Uint8Array(50_000) });
  expect(first.expire()).toEqual([]);

  const later = coordinatorOf(log, Infinity, { ...topics, nameOf: () => undefined });
  log.push(...later.expire());

  expect(later.memory.usedBytes).toBeLessThan(5_000);
  expect(coordinatorOf(compacted(log)).load('b', 2)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test('a large state is loaded in parts', () => {
  const { beat, load, write } = coordinatorOf([]);
  beat(0);
  load('a', 1);
  write('a', 1, ...Array.from({ length: 10_000 }, (_, index) => page(index, 1)));

  const first = load('b', 2) as { pages: unknown[]; hasMore: boolean };
  const second = load('b', 2, first.pages.length) as typeof first;

  expect([first.hasMore, second.hasMore, first.pages.length + second.pages.length]).toEqual([true, false, 10_000]);
});

test('the owner is asked to stop before pages take the memory of other groups', () => {
  const { beat, load, write } = coordinatorOf([], 100_000);
  beat(0);
  load('owner', 1);

  write('owner', 1, { index: 0, bytes: new Uint8Array(50_000) });

  expect(write('owner', 2, page(0), page(1, 7))).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  expect(load('owner', 1)).toMatchObject({ pages: [page(1, 7)] });
  expect(write('owner', 3)).toBe(ErrorCode.NONE);
});

test('the memory of other groups does not stop a queue', () => {
  const { beat, load, write, memory } = coordinatorOf([], 100_000);
  beat(0);
  load('owner', 1);

  memory.usedBytes += 80_000;

  expect(write('owner', 1, page(0, 1))).toBe(ErrorCode.NONE);
});

test('the state follows a replaced topic up to its end, wherever a coordinator was interrupted', () => {
  const log: CoordinatorRecord[] = [];
  const first = coordinatorOf(log);
  first.beat(0);
  first.load('a', 5);
  first.write('a', 1, page(0, 1), page(1, 2));
  const before = log.length;
  const id = '2'.repeat(32) as TopicId;
  const view: TopicsView = { ...topics };
  const mover = coordinatorOf(log, Infinity, view);
  view.nameOf = (one) => (one === id ? 't' : undefined);
  view.continuationOf = () => ({ id, endOffsets: [300] });
  log.push(...mover.expire());
  expect(log.length).toBeGreaterThan(before);

  for (let length = before; length <= log.length; length += 1) {
    const { ask } = coordinatorOf(log.slice(0, length), Infinity, view);
    expect(ask('loadShare', { topicId: id, owner: 'b', leaderEpoch: 0, fromPage: 0 })).toMatchObject({
      head: { nextOffset: 300, writtenEpoch: -1 },
      pages: [page(0, 1), page(1, 2)],
    });
  }
});
