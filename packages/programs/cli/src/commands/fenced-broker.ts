/** Unregisters a broker that has just stopped or left the quorum. The leader refuses that until it has fenced the broker. */

import type { Admin } from '@ottla/admin';
import { defaultClientPlatform, wait } from '@ottla/client-core';
import { removalMsMax, removalPollMs } from '../limits.ts';

/** Does nothing if the broker is not registered. Throws if it stays in service. */
export async function unregisterWhenFenced(admin: Admin, nodeId: number): Promise<void> {
  for (const endMs = performance.now() + removalMsMax; performance.now() < endMs; ) {
    const broker = (await admin.describeQuorum()).brokers.find(({ id }) => id === nodeId);
    if (broker === undefined) return;
    if (broker.fenced) break;
    await wait(defaultClientPlatform().timers, removalPollMs);
  }
  await admin.unregisterBroker(nodeId);
}
