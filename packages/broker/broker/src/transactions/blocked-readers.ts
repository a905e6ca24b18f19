import type { Clock, Metrics } from '@ottla/base';
import type { OpenTransaction } from '@ottla/rpc';
import { blockedReadersCheckMs } from '../limits.ts';
import type { Partition } from '../partitions/partition.ts';
import type { PartitionTable } from '../partitions/partition-table.ts';
import type { Deadlines } from '../waiting/deadlines.ts';

interface BlockedReadersContext {
  readonly partitions: PartitionTable;
  readonly clock: Clock;
  readonly deadlines: Deadlines;
  readonly metrics: Metrics;
}

/** The first unstable offset of a partition, and when it was first seen, on the monotonic clock. */
interface Block {
  readonly offset: number;
  readonly sinceMs: number;
}

/**
 * Measures for how long open transactions keep `read_committed` readers at the same offset. Timestamps of records are
 * chosen by clients, so the time is that of this broker's own observations.
 */
export class BlockedReaders {
  readonly #context: BlockedReadersContext;
  #blocks = new Map<Partition, Block>();
  #phase: 'idle' | 'watching' | 'closed' = 'idle';

  constructor(context: BlockedReadersContext) {
    this.#context = context;
    const help =
      'The longest time for which an open transaction has kept read_committed consumers at the same offset of a partition that this node leads.';
    context.metrics.reading({ name: 'ottla_transaction_blocking_seconds', help }, (report) => {
      const nowMs = this.#observe();
      let sinceMs = nowMs;
      for (const [{ isLeader }, block] of this.#blocks) if (isLeader) sinceMs = Math.min(sinceMs, block.sinceMs);
      report((nowMs - sinceMs) / 1000);
    });
  }

  /** The cluster uses transactions. From now on the partitions are also observed between scrapes. */
  watch(): void {
    if (this.#phase !== 'idle') return;
    this.#phase = 'watching';
    const check = (): void => {
      if (this.#phase === 'watching')
        this.#context.deadlines.add({ atMs: this.#observe() + blockedReadersCheckMs, place: -1, expire: check });
    };
    check();
  }

  close(): void {
    this.#phase = 'closed';
  }

  /** The oldest open transaction of each partition that this broker leads. */
  list(): OpenTransaction[] {
    const nowMs = this.#observe();
    return [...this.#blocks].flatMap(([{ isLeader, log, topicName: topic, index: partition }, { offset, sinceMs }]) => {
      const producer = isLeader ? log.producers().find((one) => one.transactionStartOffset === offset) : undefined;
      if (producer === undefined) return [];
      const { producerId, producerEpoch } = producer;
      return [
        { topic, partition, producerId, producerEpoch, startOffset: offset, blockingMs: Math.round(nowMs - sinceMs) },
      ];
    });
  }

  /** Followers observe too, so the time continues after a change of the leader. Returns the present time. */
  #observe(): number {
    const nowMs = this.#context.clock.monotonicMs();
    const blocks = new Map<Partition, Block>();
    for (const partition of this.#context.partitions) {
      const offset = partition.log.firstUnstableOffset;
      if (offset === undefined) continue;
      const known = this.#blocks.get(partition);
      blocks.set(partition, known?.offset === offset ? known : { offset, sinceMs: nowMs });
    }
    this.#blocks = blocks;
    return nowMs;
  }
}
