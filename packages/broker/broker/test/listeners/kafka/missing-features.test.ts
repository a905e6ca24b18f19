import { ErrorCode } from '@ottla/base';
import { ApiKey, type FindCoordinatorResponse } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import { startTestNode } from '../../support/test-node.ts';

test('a client that needs share groups is refused each time, but logged only once', async () => {
  const node = await startTestNode();
  const client = await node.connect();
  const request = { keyType: 2, coordinatorKeys: ['payments'] };

  for (const _ of [1, 2]) {
    const found = await node.settle(client.send<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, request));
    expect(found.coordinators[0]?.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  }

  const lines = node.logger.events.filter(({ event }) => event === 'kafka.feature_missing');
  expect(lines).toHaveLength(1);
  expect(lines[0]).toMatchObject({ level: 'warn', fields: { feature: 'share groups' } });
  await node.stop();
});
