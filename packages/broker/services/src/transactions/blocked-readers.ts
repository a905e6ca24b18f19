import type { Deadlines, Partition } from '@ottla/partitions';
import type { OpenTransaction } from '@ottla/rpc';
import { blockedReadersCheckMs } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';

interface BlockedReadersContext extends ServiceContext<'partitions' | 'clock' | 'metrics'> {
  readonly deadlines: Deadlines;
}

/** The first unstable offset of a partition, and when it was first seen, on the monotonic clock. */
interface Block {
  readonly offset: number;
  readonly sinceMs: number;
}

/**
 * Measures for how long open transactions keep `read_committed` readers at the same offset. Timestamps of records are
 * chosen by clients, so the time is that of this broker's own observations. For a transaction that is open when the broker
 * starts, it counts from the time that the log has stored.
 */
export class BlockedReaders {
  readonly #context: BlockedReadersContext;
  #blocks = new Map<Partition, Block>();
  readonly #observed = new WeakSet<Partition>();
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

  /** Starts to observe the partitions between scrapes too. Call it once the cluster uses transactions. */
  watch(): void {
    if (this.#phase !== 'idle') return;
    this.#phase = 'watching';
    const check = (): void => {
      if (this.#phase === 'watching')
        this.#context.deadlines.add({ atMs: this.#observe() + blockedReadersCheckMs, heapIndex: -1, expire: check });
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
      // A transaction may have begun below the start of the log.
      const producers = isLeader ? log.producers.describe() : [];
      const producer = producers.find(({ transactionStartOffset: start }) => start >= 0 && start <= offset);
      if (producer === undefined) return [];
      const { producerId, producerEpoch, transactionStartOffset: startOffset } = producer;
      return [{ topic, partition, producerId, producerEpoch, startOffset, blockingMs: Math.round(nowMs - sinceMs) }];
    });
  }

  /** Updates `#blocks`, and returns the time. It includes followers, so that the duration survives a change of the leader. */
  #observe(): number {
    const nowMs = this.#context.clock.monotonicMs();
    const blocks = new Map<Partition, Block>();
    for (const partition of this.#context.partitions) {
      const isFirstCheck = !this.#observed.has(partition);
      if (isFirstCheck) this.#observed.add(partition);
      const offset = partition.log.firstUnstableOffset;
      // A mirror or standby copies another cluster, and only that one can end its transactions. Here they would count as hanging.
      if (offset === undefined || partition.mode.kind === 'mirror' || partition.mode.kind === 'standby') continue;
      const known = this.#blocks.get(partition);
      const isSame = known !== undefined && Math.max(known.offset, partition.log.startOffset) === offset;
      blocks.set(partition, {
        offset,
        sinceMs: isSame ? known.sinceMs : nowMs - (isFirstCheck ? this.#openMs(partition) : 0),
      });
    }
    this.#blocks = blocks;
    return nowMs;
  }

  #openMs({ log }: Partition): number {
    const wallMs = this.#context.clock.wallMs();
    return Math.max(0, wallMs - (log.producers.firstOpenTransactionMs ?? wallMs));
  }
}
