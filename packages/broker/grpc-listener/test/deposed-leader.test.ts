/** A leader that is deposed between an append and its acknowledgement does not call the records refused. */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { batchOf, openStream, startGrpcRig } from '@ottla/broker/testing';
import { logService } from '@ottla/rpc';
import { expect, test } from 'vitest';

test('the outcome of appended records is unknown to the client if their leader is deposed', async () => {
  const { node, channel } = await startGrpcRig({ syncMs: 0.1 });
  await node.createTopic('t');
  const producer = openStream(channel, logService.produce);
  node.syncMs = 3000;

  const partitions = [{ topic: 't', topicId: '', partition: 0, batches: batchOf(['value']) }];
  producer.stream.write({ correlationId: 1, acks: -1, timeoutMs: 10_000, transactionalId: undefined, partitions });
  await node.time.advance(10);
  const brokerId = 1 as BrokerId;
  const brokerEpoch = node.metadata.image().brokers.get(brokerId)!.epoch;
  await node.settle(
    node.metadata.submit({ kind: 'setBrokerState', brokerId, brokerEpoch, fenced: true, shuttingDown: false }),
  );
  await node.time.advance(10);

  expect(producer.responses[0]?.partitions[0]?.error?.code).toBe(ErrorCode.NETWORK_EXCEPTION);
  await node.stop();
});
