/** FAULT-47: an unclean election is counted by the broker that leads after it. */
import { type BrokerEpoch, type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { startTestNode } from '@ottla/broker/testing';
import type { MetadataCommand } from '@ottla/metadata-core';
import { createRecordingMetrics, createSeededRandomness, VirtualDisk } from '@ottla/testing';
import { expect, test } from 'vitest';
import { PartitionTable, Replication } from '../../src/index.ts';
import { RegistrationRig } from '../cluster/registration/rig.ts';

test('FAULT-47 an unclean election is counted by the new leader, a clean one is not', async () => {
  const { metadata, time, logger } = await RegistrationRig.started();
  const submit = <Command extends MetadataCommand>(command: Command) => time.settle(metadata.submit(command));
  const ids = [1, 2] as BrokerId[];
  for (const brokerId of ids) {
    const incarnationId = String(brokerId).repeat(32);
    await submit({ kind: 'registerBroker', brokerId, incarnationId, endpoints: [], rack: undefined, fenced: false });
  }
  const assignments = [{ partition: 0 as PartitionIndex, replicas: ids }];
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await submit({ kind: 'createTopics', topics: [topic], validateOnly: false });
  const setFenced = (brokerId: number, fenced: boolean) => {
    const brokerEpoch = metadata.image().brokers.get(brokerId as BrokerId)?.epoch as BrokerEpoch;
    return submit({ kind: 'setBrokerState', brokerId: brokerId as BrokerId, brokerEpoch, fenced, shuttingDown: false });
  };
  const { logManager } = await startTestNode();
  const counts = ids.map((nodeId) => {
    const metrics = createRecordingMetrics();
    const replication = new Replication({
      rpc: {
        channel: () => {
          throw new Error('a broker without partitions follows no other');
        },
      },
      nodeId,
      metadata,
      platform: {
        clock: time.clock,
        timers: time.timers,
        randomness: createSeededRandomness(1),
        logger,
        metrics,
        files: new VirtualDisk(),
      },
      partitions: new PartitionTable(),
      server: undefined,
      logDirectory: '/logs',
      isRegistered: () => true,
      replicaLagMsMax: 30_000,
      lacksSpace: () => false,
      logManager,
      spareBytes: () => 0,
      logsOpened: () => Promise.resolve(),
      replaceLog: () => false,
      syncLeader: () => Promise.resolve(false),
      defaults: { brokerId: nodeId, texts: new Map() },
    });
    metadata.subscribe((delta) => replication.follow(delta));
    return () => metrics.value('ottla_unclean_elections_total') ?? 0;
  });

  await setFenced(1, true);
  const clean = counts.map((count) => count());
  await setFenced(2, true);
  await setFenced(1, false);
  const result = await submit({ kind: 'electLeaders', election: 'unclean', partitions: undefined });

  expect(clean).toEqual([0, 0]);
  expect(result).toMatchObject({ reply: { partitions: [{ outcome: { code: ErrorCode.NONE } }] } });
  expect(counts.map((count) => count())).toEqual([1, 0]);
});
