import { type BrokerId, ErrorCode } from '@ottla/base';
import { PlannedMetadata, root } from '@ottla/broker/testing';
import { beforeEach, expect, test } from 'vitest';
import { producerIdWaitersMax } from '../../src/limits.ts';
import { type ProducersContext, ProducersService } from '../../src/transactions/producers-service.ts';

let metadata: PlannedMetadata;
let service: ProducersService;

beforeEach(() => {
  metadata = new PlannedMetadata();
  // Only the description of producers needs partitions.
  const context = { nodeId: 1 as BrokerId, metadata: metadata.access, admission: metadata.admission };
  service = new ProducersService(context as ProducersContext);
});

test('a producer is told to try again while its broker gets no block of ids', async () => {
  metadata.hasLeader = false;
  expect(await service.initProducerId(root)).toMatchObject({
    outcome: { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS },
    producerId: -1,
  });

  metadata.hasLeader = true;
  expect(await service.initProducerId(root)).toMatchObject({ outcome: { code: ErrorCode.NONE }, producerId: 0 });
});

test('a limited number of producers wait for a block, and share one request for it', async () => {
  let requests = 0;
  metadata.beforeSubmit = () => (requests += 1);

  const outcomes = await Promise.all(Array.from({ length: producerIdWaitersMax + 1 }, () => service.stockIds()));

  expect(outcomes.map(({ code }) => code).filter((code) => code !== ErrorCode.NONE)).toEqual([
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ]);
  expect(requests).toBe(1);
});
