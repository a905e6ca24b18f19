/** Takes brokers out of the cluster. The first node of a host stands for the whole host, which cannot start without that node. */
import type { Admin, ClusterHealth } from '@ottla/admin';
import { pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { removalMsMax, removalPollMs } from '../limits.ts';

/** The additional brokers (`ottla start --brokers`) that are registered on the hosts of these nodes. */
export function furtherBrokersOf({ brokers }: ClusterHealth, ids: readonly number[]): readonly number[] {
  return brokers.filter(({ hostId }) => hostId !== undefined && ids.includes(hostId)).map(({ id }) => id);
}

/** The brokers to unregister. `id` comes last, so that an interrupted command can be repeated. */
export function unregisteredWith(health: ClusterHealth, id: number): readonly number[] {
  const host = [...furtherBrokersOf(health, [id]), id];
  const isActive = (one: number): boolean => health.brokers.some((broker) => broker.id === one && !broker.fenced);
  const isMember = (one: number): boolean => health.quorum?.members.some((member) => member.id === one) ?? true;
  // Return only `id` if it is active, or if an active quorum member shares its host. An active broker outside the quorum is included: it
  // was just removed, and is about to be fenced.
  return isActive(id) || host.some((one) => isActive(one) && isMember(one)) ? [id] : host;
}

/**
 * Unregisters a broker that has just stopped or left the quorum. The leader refuses that until it has fenced the broker.
 * Does nothing if the broker is not registered. Throws if it stays in service.
 */
export async function unregisterWhenFenced(admin: Admin, nodeId: number): Promise<void> {
  const options = { intervalMs: removalPollMs, timeoutMs: removalMsMax };
  const state = await pollUntil(defaultClientPlatform(), options, async () => {
    const broker = (await admin.describeQuorum()).brokers.find(({ id }) => id === nodeId);
    return broker === undefined ? 'unregistered' : broker.fenced;
  });
  if (state !== 'unregistered') await admin.unregisterBroker(nodeId);
}
