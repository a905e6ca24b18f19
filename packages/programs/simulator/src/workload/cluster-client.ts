/**
 * The connections of one client to all brokers, and the partition leaders that it knows. With a single broker there is
 * nothing to find out, and no request for it.
 */
import { ErrorCode } from '@ottla/base';
import { partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { kafkaPort } from '../world/machine.ts';
import { metadataCall } from './kafka-calls.ts';
import { type Call, KafkaClient } from './kafka-client.ts';
import type { Context } from './surroundings.ts';

export class ClusterClient {
  readonly #brokers: readonly KafkaClient[];
  readonly #leaders = new Map<PartitionKey, KafkaClient>();
  /** The leader epoch of each entry of `#leaders`, and the highest one that this client has seen for its partition. */
  readonly #epochs = new Map<PartitionKey, { readonly current: number; readonly highest: number }>();
  #coordinator: KafkaClient | undefined;
  /** The index of the broker for requests that each broker can serve. */
  #anyBrokerIndex = 0;

  /** `name`: the host of the client, and its id. */
  constructor(name: string, { network, timers, brokers }: Context) {
    const options = { network: network.host(name), timers, port: kafkaPort, clientId: name };
    this.#brokers = brokers.hosts.map((host) => {
      const broker: KafkaClient = new KafkaClient({
        ...options,
        host,
        onDropped: () => this.#onConnectionLost(broker),
      });
      return broker;
    });
  }

  /** Sends a request that any broker can serve. */
  call<Result>(call: Call<Result>): Promise<Result> {
    return this.#anyBroker.call(call);
  }

  /** Sends a request to the coordinator of the group. Before it is known, any broker gets the request. */
  callCoordinator<Result>(call: Call<Result>): Promise<Result> {
    return (this.#coordinator ?? this.#anyBroker).call(call);
  }

  /** The broker with this id coordinates the group; undefined if that is unknown. */
  useCoordinator(id: number | undefined): void {
    this.#coordinator = id === undefined ? undefined : this.#brokers[id - 1];
  }

  /** Finds the leaders of these partitions and connects to them. Partitions without a leader remain unknown. */
  async prepare(keys: Iterable<PartitionKey>): Promise<void> {
    if (this.#brokers.length === 1) {
      await this.#anyBroker.connect();
      return;
    }
    const wanted = [...new Set(keys)];
    const unknown = wanted.filter((key) => !this.#leaders.has(key));
    if (unknown.length > 0) await this.#fetchLeaders([...new Set(unknown.map(topicOf))]);
    const brokers = new Set(wanted.flatMap((key) => this.#leaders.get(key) ?? []));
    // The partitions of a broker that cannot be reached have to wait.
    await Promise.allSettled([...brokers].map((broker) => broker.connect()));
  }

  /** The broker that leads the partition, as far as this client knows. */
  leaderOf(key: PartitionKey): KafkaClient | undefined {
    return this.#brokers.length === 1 ? this.#anyBroker : this.#leaders.get(key);
  }

  /** Whether a node that was cut off has named a former leader. Clients that follow KIP-320 ignore that, but this one tries it. */
  hasFormerLeader(key: PartitionKey): boolean {
    const { current = 0, highest = 0 } = this.#epochs.get(key) ?? {};
    return current < highest;
  }

  /** The leader has refused a request, because it no longer is the leader. */
  forget(key: PartitionKey): void {
    this.#leaders.delete(key);
  }

  close(): void {
    for (const broker of this.#brokers) broker.close();
  }

  get #anyBroker(): KafkaClient {
    const broker = this.#brokers[this.#anyBrokerIndex % this.#brokers.length];
    if (broker === undefined) throw new Error('a cluster has a broker');
    return broker;
  }

  async #fetchLeaders(topics: readonly string[]): Promise<void> {
    const metadata = await this.call(metadataCall(topics, false));
    for (const { name, partitions } of metadata.topics) {
      for (const { partitionIndex, leaderId, leaderEpoch: current, errorCode } of partitions) {
        const leader = this.#brokers[leaderId - 1];
        if (errorCode !== ErrorCode.NONE || leader === undefined) continue;
        const key = partitionKey(name ?? '', partitionIndex);
        this.#leaders.set(key, leader);
        this.#epochs.set(key, { current, highest: Math.max(current, this.#epochs.get(key)?.highest ?? 0) });
      }
    }
  }

  #onConnectionLost(broker: KafkaClient): void {
    if (broker === this.#anyBroker) this.#anyBrokerIndex += 1;
    if (broker === this.#coordinator) this.#coordinator = undefined;
    for (const [key, leader] of this.#leaders) if (leader === broker) this.#leaders.delete(key);
  }
}
