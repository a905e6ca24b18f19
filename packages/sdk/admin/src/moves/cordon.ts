/** Brokers that get no new replicas. */
import { kafkaErrorOf } from '../error-kinds.ts';
import type { MoveParts } from './move-parts.ts';
import type { CordonOutcome } from './move-types.ts';

const cordonConfig = 'cordoned.log.dirs';

/** Otherwise new topics would be placed on the node during its decommission and afterwards. */
export async function cordon({ quorum, configs }: MoveParts, nodeId: number): Promise<CordonOutcome> {
  const { brokers } = await quorum.describe();
  if (!brokers.some(({ id }) => id === nodeId)) return 'notRegistered';
  try {
    await configs.alter({ type: 'broker', name: String(nodeId) }, [
      { name: cordonConfig, operation: 'set', value: '*' },
    ]);
    return 'cordoned';
  } catch (error) {
    if (kafkaErrorOf(error) !== 'INVALID_CONFIG') throw error;
    return 'unsupported';
  }
}

/** Asks each of these brokers. */
export async function cordonedAmong({ configs }: MoveParts, activeIds: readonly number[]): Promise<readonly number[]> {
  const described = await Promise.all(
    activeIds.map((id) => configs.describe({ type: 'broker', name: String(id) }, [cordonConfig])),
  );
  return activeIds.filter((_, index) => described[index]?.some(({ value = '' }) => value !== ''));
}
