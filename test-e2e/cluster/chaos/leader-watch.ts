/** Observes the partitions of a topic during faults: how long one of them has no leader, and when all replicas are in sync again. */
import { Admin } from '@ottla/admin';
import { sleep, until } from '../../support/wait.ts';
import type { ChaosCluster } from './cluster.ts';

const pauseMs = 200;
const requestTimeoutMs = 1_000;
const inSyncMsMax = 300_000;

export class LeaderWatch {
  readonly #cluster: ChaosCluster;
  readonly #topic: string;
  readonly #admin: Admin;
  readonly #watching: Promise<void>;
  #isOver = false;
  #lastLedMs = performance.now();
  #longestMs = 0;
  #inSyncMs = 0;

  constructor(cluster: ChaosCluster, topic: string) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.#admin = new Admin({ bootstrapServers: cluster.sites[0]?.grpc ?? '', requestTimeoutMs });
    this.#watching = this.#watch();
  }

  /** The longest time without a leader that serves, for any partition, since the last call, in milliseconds. */
  takeLongestWithoutLeader(): number {
    const longestMs = this.#longestMs;
    this.#longestMs = 0;
    return longestMs;
  }

  /** Resolves when all replicas are in sync. Returns the time that this took. */
  async inSync(): Promise<number> {
    const startedMs = performance.now();
    await until(
      'all partitions have a leader, and all replicas are in sync',
      async () => {
        await sleep(pauseMs / 2);
        return this.#inSyncMs > startedMs;
      },
      inSyncMsMax,
    );
    return this.#inSyncMs - startedMs;
  }

  async close(): Promise<void> {
    this.#isOver = true;
    await this.#watching;
    await this.#admin.close();
  }

  async #watch(): Promise<void> {
    while (!this.#isOver) {
      const askedMs = performance.now();
      const [described] = await this.#admin.describeTopics([this.#topic], { sizes: false }).catch(() => []);
      const partitions = described?.partitions ?? [];
      const isLed =
        partitions.length > 0 && partitions.every(({ leaderId }) => leaderId >= 0 && !this.#cluster.away.has(leaderId));
      if (isLed) {
        // Two successful observations in a row are the usual pause apart.
        const withoutMs = askedMs - this.#lastLedMs - pauseMs;
        this.#longestMs = Math.max(this.#longestMs, withoutMs);
        this.#lastLedMs = performance.now();
        if (partitions.every(({ inSyncReplicaIds, replicaIds }) => inSyncReplicaIds.length === replicaIds.length))
          this.#inSyncMs = askedMs;
      }
      await sleep(pauseMs);
    }
  }
}
