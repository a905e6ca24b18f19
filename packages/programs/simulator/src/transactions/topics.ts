/** The topics of the transactional clients. */
import { partitionKey } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';

/** The producers write to it. */
export const ledgerTopic = 'ledger';
/** The copiers write each committed record of the ledger to the same partition of this topic. */
export const copiesTopic = 'copies';
export const partitionCount = 3;
export const copiersGroup = 'copiers';

export function keysOf(topic: string): PartitionKey[] {
  return Array.from({ length: partitionCount }, (_, index) => partitionKey(topic, index));
}
