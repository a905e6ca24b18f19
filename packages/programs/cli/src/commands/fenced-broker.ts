/** Unregisters a broker that has just stopped or left the quorum. The leader refuses that until it has fenced the broker. */

import type { Admin } from '@ottla/admin';
import { pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { removalMsMax, removalPollMs } from '../limits.ts';

/** Does nothing if the broker is not registered. Throws if it stays in service. */
export async function unregisterWhenFenced(admin: Admin, nodeId: number): Promise<void> {
  const options = { intervalMs: removalPollMs, timeoutMs: removalMsMax };
  const state = await pollUntil(defaultClientPlatform(), options, async () => {
    const broker = (await admin.describeQuorum()).brokers.find(({ id }) => id === nodeId);
    return broker === undefined ? 'unregistered' : broker.fenced;
  });
  if (state !== 'unregistered') await admin.unregisterBroker(nodeId);
}
