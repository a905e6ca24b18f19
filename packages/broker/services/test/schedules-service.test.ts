import { ErrorCode, type ProtocolOutcome } from '@ottla/base';
import { PlannedMetadata, root } from '@ottla/broker/testing';
import { operationsPerTransactionMax, topicByName } from '@ottla/metadata-core';
import type { Schedule } from '@ottla/rpc';
import { beforeEach, expect, test } from 'vitest';
import { createTopics, newTopic, node } from '../../../metadata/metadata-core/test/cluster-of-tests.ts';
import { scheduleRecordBytesMax, schedulesMax, schedulesOfTopicShare } from '../src/limits.ts';
import { SchedulesService } from '../src/schedules/schedules-service.ts';
import { scheduleKeys, schedulePath } from '../src/schedules/stored-schedule.ts';

let metadata: PlannedMetadata;
let service: SchedulesService;

beforeEach(() => {
  metadata = new PlannedMetadata();
  metadata.commit(createTopics(newTopic('reports'), newTopic('mails')));
  const { access, admission, time } = metadata;
  service = new SchedulesService({ metadata: access, admission, clock: time.clock, defaults: node });
});

async function refusalOf(fields: Partial<Schedule> = {}): Promise<ProtocolOutcome | undefined> {
  const schedule = { topic: 'reports', name: 'daily', cron: '', timeZone: '', everyMs: 86_400_000, ...fields };
  const result = await service.put(root, schedule);
  return result.ok ? undefined : result.outcome;
}

/** Stores keys instead of these schedules of `reports`, as another node would. */
function storeKeys(names: readonly string[]): void {
  const { id } = topicByName(metadata.image, 'reports')!;
  const value = Buffer.from('null');
  const all = names.map(
    (name) => ({ kind: 'put', path: schedulePath(id, name), value, sequential: false, session: undefined }) as const,
  );
  while (all.length > 0) {
    const operations = all.splice(0, operationsPerTransactionMax);
    metadata.commit({ kind: 'transact', conditions: [], operations, otherwise: [] });
  }
}

test('not even a super user can schedule writes to an internal topic', async () => {
  expect(await refusalOf({ topic: '__consumer_offsets' })).toMatchObject({ code: ErrorCode.INVALID_TOPIC_EXCEPTION });
});

test('the size limit applies to key, value and headers together', async () => {
  const half = new Uint8Array(scheduleRecordBytesMax / 2);
  const options = { headers: [{ key: 'h', value: new Uint8Array(0) }], skipIfUnfinished: false };

  expect(await refusalOf({ key: half, value: half })).toBeUndefined();
  expect((await refusalOf({ key: half, value: half, options }))?.message).toContain('have at most 8192 bytes');
});

test('a topic with its share of all schedules gets no new one, but its own can change and other topics get theirs', async () => {
  storeKeys(Array.from({ length: schedulesMax * schedulesOfTopicShare - 1 }, (_, index) => `s${index}`));

  expect(await refusalOf()).toBeUndefined();
  expect((await refusalOf({ name: 'new' }))?.message).toContain('A topic has at most 5000 schedules');
  expect(await refusalOf({ everyMs: 3_600_000 })).toBeUndefined();
  expect(await refusalOf({ topic: 'mails' })).toBeUndefined();
});

test('a change does not overwrite one that another node makes at the same time', async () => {
  metadata.beforeSubmit = () => storeKeys(['daily']);
  const changedMeanwhile = { code: ErrorCode.REQUEST_TIMED_OUT, message: expect.stringContaining('at the same time') };

  expect(await refusalOf()).toMatchObject(changedMeanwhile);
  expect(await service.delete(root, 'reports', 'daily')).toMatchObject({ outcome: changedMeanwhile });
  expect(scheduleKeys(metadata.image)).toHaveLength(1);
  expect(metadata.audited).toEqual([]);
});

test('a listing is refused without a leader, because it could lack new schedules', async () => {
  metadata.hasLeader = false;

  expect(await service.list(root, '')).toMatchObject({ outcome: { code: ErrorCode.NOT_CONTROLLER } });
});
