/** How long the balancer takes a broker for absent when its node catches up with the metadata. */
import { type BrokerEpoch, type BrokerId, type MetadataOffset, silentLogger } from '@ottla/base';
import { type BalancerStatus, encodeRecords } from '@ottla/metadata-core';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Balancer } from '../../src/balancer/balancer.ts';
import type { CommittedEntry } from '../../src/log/replicated-log.ts';
import { CommittedState } from '../../src/service/committed-state.ts';

const id = 2 as BrokerId;

function registration(epoch: number, fenced: boolean): CommittedEntry {
  const broker = {
    ...{ id, epoch: epoch as BrokerEpoch, incarnationId: String(epoch).repeat(32), endpoints: [], rack: undefined },
    ...{ fenced, shuttingDown: false, sessionId: undefined, features: [] },
  };
  const bytes = encodeRecords([{ kind: 'brokerRegistered', broker }]);
  return { position: epoch as MetadataOffset, term: 1 as CommittedEntry['term'], bytes };
}

test.each([
  { what: 'has served meanwhile', hasServed: true, awayMs: 0 },
  { what: 'has only registered', hasServed: false, awayMs: 60_000 },
])('a fenced broker that $what is away for $awayMs ms', async ({ hasServed, awayMs }) => {
  const time = new VirtualTime();
  const committed = new CommittedState();
  const balancer: Balancer = new Balancer({
    ...{ platform: time, logger: silentLogger, node: { brokerId: 1 as BrokerId, texts: new Map() }, committed },
    submit: () => expect.unreachable(),
    askLeader: (command) => balancer.serve(command),
  });
  balancer.start();
  committed.apply([registration(1, true)]);

  await time.advance(60_000);
  committed.apply([registration(2, !hasServed), registration(3, true)]);
  balancer.begin();

  expect(((await balancer.status()) as BalancerStatus).brokers).toMatchObject([{ id, awayMs }]);
});
