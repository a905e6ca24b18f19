/** Every API in every supported version gets a response, for existing and for missing resources. */
import { ErrorCode } from '@ottla/base';
import { batchOf, requestFrame, sampleRequests, startTestNode } from '@ottla/broker/testing';
import { ApiKey } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import { handlersByKey } from '../src/handlers/table.ts';

test('every version of every API gets a response, for existing and for missing resources', async () => {
  const node = await startTestNode();
  const id = await node.createTopic('t');
  const client = await node.connect();
  await node.settle(client.produce('t', batchOf({ values: ['x'], producer: { id: 1, epoch: 0, sequence: 0 } })));

  for (const { key, minVersion, maxVersion } of handlersByKey.values()) {
    for (let version = minVersion; version <= maxVersion; version += 1) {
      for (const topic of [
        { name: 't', id },
        { name: 'missing', id: 'b'.repeat(32) },
      ]) {
        const response = client.send(key, version, sampleRequests.get(key)!(version, topic));
        const text = JSON.stringify(await node.settle(response), (_, value: unknown) =>
          typeof value === 'bigint' ? `${value}` : value,
        );
        expect(text, `API ${key} version ${version}`).not.toContain(`"errorCode":${ErrorCode.UNKNOWN_SERVER_ERROR}`);
      }
    }
  }

  expect(node.logger.events.filter(({ level }) => level === 'error')).toEqual([]);
  await node.stop();
});

test('FAULT-165 random bytes in the body of any request close its connection or get a response, without other effects', async () => {
  const node = await startTestNode();
  const id = await node.createTopic('t');
  let state = 42;
  const chance = (below: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };

  for (let round = 0; round < 400; round += 1) {
    const handlers = [...handlersByKey.values()].filter(({ key }) => key !== ApiKey.DeleteTopics);
    const { key, minVersion, maxVersion } = handlers[chance(handlers.length)]!;
    const version = minVersion + chance(maxVersion - minVersion + 1);
    const frame = requestFrame(
      { key, version, correlationId: 1 },
      sampleRequests.get(key)!(version, { name: 't', id }),
    );
    for (let flips = 1 + chance(4); flips > 0; flips -= 1) frame[16 + chance(frame.length - 16)] = chance(256);
    const client = await node.connect();
    client.data = () => undefined;
    client.sendBytes(frame);
    await node.time.advance(5);
    client.destroy();
  }
  const client = await node.connect();
  const alive = await node.settle(client.produce('t', batchOf(['alive'])));

  expect(alive.errorCode).toBe(ErrorCode.NONE);
  expect(node.logger.events.filter(({ event }) => event === 'kafka.connection.failed')).toEqual([]);
  await node.stop();
});
