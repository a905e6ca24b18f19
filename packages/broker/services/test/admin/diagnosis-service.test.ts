/** The examination of a node responds also if its disk cannot be measured. */

import { startTestNode, testCaller } from '@ottla/broker/testing';
import { PartitionTable } from '@ottla/partitions';
import { expect, test } from 'vitest';
import { DiagnosisService } from '../../src/index.ts';

const later = (value: number): Promise<number> => new Promise((resolve) => void setImmediate(resolve, value));

function serviceOf(
  node: Awaited<ReturnType<typeof startTestNode>>,
  measureSyncs: () => Promise<number[]>,
): DiagnosisService {
  return new DiagnosisService({
    limits: { findings: () => [] },
    metadata: node.metadata,
    admission: node.broker.admission,
    partitions: new PartitionTable(),
    diskSpace: { minBytes: 0 },
    clock: node.time.clock,
    timers: node.time.timers,
    clockProblem: () => undefined,
    hungDisks: () => [],
    logDirectory: '/data',
    freeBytes: () => later(1),
    volumeBytes: () => later(2),
    version: 'tests',
    measureSyncs,
    cluster: node.broker.services.cluster,
    logManager: node.logManager,
  });
}

test.each([
  ['are returned', () => Promise.resolve([1, 2]), [1, 2]],
  ['are missing on a full disk', () => Promise.reject(new Error('no space')), []],
])('times of syncs %s, although the size of the volume takes longer', async (_, measureSyncs, syncMs) => {
  const node = await startTestNode();
  const service = serviceOf(node, measureSyncs);

  expect(await service.examine(testCaller)).toMatchObject({
    reply: { disk: { freeBytes: 1, volumeBytes: 2, syncMs } },
  });
  await node.stop();
});

test('the free space that writes need is a whole number, which the response can carry', async () => {
  const node = await startTestNode();

  const found = await node.settle(node.broker.services.diagnosis.examine(testCaller));

  expect(found).toMatchObject({ reply: { disk: { volumeBytes: 2_999_999, minFreeBytes: 150_000 } } });
  await node.stop();
});

test('a disk that does not respond is named, and does not hold up the examination', async () => {
  const node = await startTestNode();

  const found = serviceOf(node, () => new Promise(() => undefined)).examine(testCaller);
  await node.time.advance(3000);

  expect(await found).toMatchObject({
    reply: { hungDisks: [{ problem: 'the disk of /data has not completed a few syncs in 3 s' }] },
  });
  await node.stop();
});
