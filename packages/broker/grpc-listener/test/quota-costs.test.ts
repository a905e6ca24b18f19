import { type Caller, nodeCaller } from '@ottla/broker';
import { callerNamed, startSecured } from '@ottla/broker/testing';
import { expect, test } from 'vitest';
import { costOfProduced } from '../src/quota-costs.ts';

test('FAULT-166 the quota of a user follows the login, whatever the client id, and slows no other user', async () => {
  const rig = await startSecured();
  const alice = callerNamed('alice');
  const entries = [
    { parts: [{ type: 'user', name: 'alice' }], changes: [{ name: 'producer_byte_rate', value: 1000 }] },
  ];
  await rig.node.settle(rig.node.broker.services.quotas.alter(nodeCaller, { entries, validateOnly: false }));
  const costOf = (caller: Caller, bytes: number): number => costOfProduced(rig.node.broker, caller, bytes);

  expect(costOf(alice, 1_000_000)).toBeGreaterThan(0);
  expect(costOf({ ...alice, clientId: 'renamed', listener: 'kafka' }, 1)).toBeGreaterThan(0);
  expect(costOf(callerNamed('bob'), 1_000_000)).toBe(0);
  await rig.node.stop();
});
