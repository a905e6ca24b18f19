import type { CollectedPartition, PartitionCut } from '@ottla/rpc';
import { contradicts, epochBefore } from '../rules.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** The records of a partition that a backup point waits for. They are not deleted until an archive has them. */
export class Pin {
  readonly attempt: string;
  readonly cut: PartitionCut;
  /** Resolves when there is a result. */
  readonly settled: Promise<void>;
  /** When the coordinator has asked last. */
  askedAtMs = 0;
  #result: CollectedPartition | undefined;
  #settle: () => void = () => undefined;

  constructor(attempt: string, cut: PartitionCut) {
    this.attempt = attempt;
    this.cut = cut;
    this.settled = new Promise((resolve) => (this.#settle = resolve));
  }

  get result(): CollectedPartition | undefined {
    return this.#result;
  }

  giveUp(problem: string): void {
    this.#result ??= { manifest: '', isLost: true, problem };
    this.#settle();
  }

  /** On the leader: looks whether the committed archive has the records, or never will. */
  check({ pointer, log, isVerified, partition }: PartitionArchive): void {
    const { startOffset, endOffset, lastEpoch, archiveVersion } = this.cut;
    const ownEpoch = epochBefore(log, endOffset);
    if (log.endOffset < endOffset || (ownEpoch !== lastEpoch && lastEpoch >= 0))
      this.giveUp('its last records were removed, or lost in a change of the leader');
    if (pointer.endOffset < endOffset && log.startOffset >= endOffset)
      this.giveUp('records were deleted before their upload');
    if (partition.highWatermark < endOffset && !partition.hasEnoughReplicas)
      this.giveUp('it has too few in-sync replicas to commit its last records');
    if (!isVerified || pointer.version < archiveVersion || pointer.endOffset < endOffset || contradicts(log, pointer))
      return;
    if (pointer.manifest === '' || pointer.firstOffset > startOffset)
      this.giveUp('records were deleted before their upload');
    if (pointer.completeOffset > endOffset) this.giveUp('records were compacted before their upload');
    this.#result ??= { manifest: pointer.manifest, isLost: false, problem: '' };
    this.#settle();
  }
}
