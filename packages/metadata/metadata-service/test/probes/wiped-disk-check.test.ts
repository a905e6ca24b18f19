import { leavingMs } from '@ottla/raft-node';
import { createMemoryRpc } from '@ottla/rpc';
import { createSeededRandomness, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { WipedDiskCheck } from '../../src/probes/wiped-disk-check.ts';

test.each([
  { who: 'a node that was just removed', contactsMs: leavingMs, code: 'stopped' },
  { who: 'a member', contactsMs: 2 * leavingMs, code: 'otherDirectory' },
])('contacts of the leader to $who end its check with $code', async ({ contactsMs, code }) => {
  const time = new VirtualTime();
  const { timers } = time;
  const platform = { timers, rpc: createMemoryRpc({ timers }), randomness: createSeededRandomness(1) };
  const check = new WipedDiskCheck({ clusterId: 'c', nodeId: 4, platform, addresses: [] });
  const outcome = check.permitted().catch((error: unknown) => error);

  for (let ms = 0; ms < contactsMs; ms += 500) {
    check.noteMemberContact(1);
    await time.advance(500);
  }
  check.close();

  expect(await time.settle(outcome)).toMatchObject({ code });
});
