/**
 * The producer states at an offset that is committed. Compaction removes no batch above that offset, and keeps the batches
 * that these states consist of. So the states are known again after a truncation to the high watermark: from the snapshot
 * at that offset and the complete batches after it.
 */

import { loadProducers, snapshotOffsets } from '../../checkpoints/load-producers.ts';
import type { LogCore } from '../../log-core.ts';
import { ProducerStates } from '../../producers/producer-states.ts';

export interface CommittedProducers {
  readonly producers: ProducerStates;
  /** The offset of the states. */
  readonly offset: number;
}

/** The states of the newest snapshot at or below the high watermark. Without such a snapshot, the offset is 0. */
export async function committedProducers(core: LogCore): Promise<CommittedProducers> {
  const { checkpoint, producers } = core;
  const { settledEnd } = core;
  if (producers.isBlank) return { producers, offset: settledEnd };
  const offset = (await snapshotOffsets(core)).find((snapshot) => snapshot <= settledEnd);
  if (offset !== undefined) return { producers: await loadProducers(core, offset, offset), offset };
  // No producer had written before the checkpoint.
  const isBlank = checkpoint.snapshotOffset < 0;
  return { producers: new ProducerStates(), offset: isBlank ? Math.min(checkpoint.offset, settledEnd) : 0 };
}
