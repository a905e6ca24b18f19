/**
 * Checks the state of the running node at intervals: the offsets of its logs, and whether durable data was lost by a
 * restart. It reports violations of INV-LOG-1, and of the durable end offset, on which replication depends.
 */
import type { LeaderEpoch } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { encodeRecords, type MetadataImage, type MetadataRecord, snapshotRecords } from '@ottla/metadata-core';
import type { AssembledNode } from '@ottla/node';
import { nodeCrc32c } from '@ottla/platform-node';
import type { Report } from '../checkers/violation.ts';

interface Bounds {
  readonly start: number;
  readonly durable: number;
}

interface MetadataMark {
  readonly position: number;
  readonly checksum: number;
}

/** The number of commands that every start of a node writes: its registration. */
const entriesOfStart = 1;

const noEpochs = { leaderEpoch: 0 as LeaderEpoch, partitionEpoch: 0 };

/** Remembers the last sample across restarts of the node, to compare the recovered state with it. */
export class Sampler {
  readonly #report: Report;
  readonly #bounds = new Map<string, Bounds>();
  #metadata: MetadataMark | undefined;

  constructor(report: Report) {
    this.#report = report;
  }

  /** Checks all logs. */
  inspect(node: AssembledNode): void {
    for (const log of node.logs.logs.values()) this.#inspectLog(log);
    this.#metadata = markOf(node);
  }

  /** Compares the metadata after a start with the last known state. */
  started(node: AssembledNode): void {
    const before = this.#metadata;
    const now = markOf(node);
    this.#metadata = now;
    if (before === undefined) return;
    const restored = now.position - entriesOfStart;
    if (restored < before.position)
      this.#report('metadata-restart', `committed metadata decreased from ${before.position} to ${restored}`);
    else if (restored === before.position && now.checksum !== before.checksum)
      this.#report('metadata-restart', `the image at ${restored} differs after the restart`);
  }

  #inspectLog(log: PartitionLog): void {
    const { topicId, partition, startOffset, durableEndOffset, writtenEndOffset, endOffset } = log;
    const key = `${topicId}/${partition}`;
    const isOrdered =
      startOffset <= durableEndOffset && durableEndOffset <= writtenEndOffset && writtenEndOffset <= endOffset;
    if (!isOrdered) {
      const numbers = [startOffset, durableEndOffset, writtenEndOffset, endOffset].join(' ');
      this.#report('INV-LOG-1', `${key}: start, durable, written, end are ${numbers}`);
    }
    const before = this.#bounds.get(key);
    if (before !== undefined && startOffset < before.start)
      this.#report('log-start-restart', `${key}: the start decreased from ${before.start} to ${startOffset}`);
    if (before !== undefined && durableEndOffset < before.durable)
      this.#report(
        'durable-end-back',
        `${key}: the durable end decreased from ${before.durable} to ${durableEndOffset}`,
      );
    this.#bounds.set(key, { start: startOffset, durable: durableEndOffset });
  }
}

function markOf(node: AssembledNode): MetadataMark {
  return { position: node.metadata.position(), checksum: checksumOf(node.metadata.image()) };
}

/**
 * The checksum excludes the parts that each start changes: the registration of the broker and the epochs of the
 * partitions that it leads.
 */
function checksumOf(image: MetadataImage): number {
  const kept: MetadataRecord[] = [];
  for (const record of snapshotRecords(image)) {
    if (record.kind === 'brokerRegistered' || record.kind === 'brokerEpochsReserved') continue;
    kept.push(record.kind === 'partitionSet' ? { ...record, state: { ...record.state, ...noEpochs } } : record);
  }
  return nodeCrc32c(encodeRecords(kept));
}
