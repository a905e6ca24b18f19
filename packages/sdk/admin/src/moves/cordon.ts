/** Cordons brokers, and finds the cordoned ones. A cordoned broker gets no new replicas. */

import { alterConfigs, describeConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { describeQuorum } from '../nodes/quorum.ts';
import type { CordonOutcome } from './move-types.ts';

const cordonConfig = 'cordoned.log.dirs';

/** Cordons a node, so that no new topic is placed on it during its decommission or afterwards. */
export async function cordon(context: AdminContext, nodeId: number): Promise<CordonOutcome> {
  const { brokers } = await describeQuorum(context);
  if (!brokers.some(({ id }) => id === nodeId)) return 'notRegistered';
  await alterConfigs(context, { type: 'broker', name: String(nodeId) }, [
    { name: cordonConfig, operation: 'set', value: '*' },
  ]);
  return 'cordoned';
}

/** Returns those of the given brokers that are cordoned. It reads the config from each of them. */
export async function cordonedAmong(context: AdminContext, activeIds: readonly number[]): Promise<readonly number[]> {
  const described = await Promise.all(
    activeIds.map((id) => describeConfigs(context, { type: 'broker', name: String(id) }, [cordonConfig])),
  );
  return activeIds.filter((_, index) => described[index]?.some(({ value = '' }) => value !== ''));
}
