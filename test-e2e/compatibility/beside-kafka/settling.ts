/**
 * Waits until a change of the metadata is in effect. Kafka's controller responds before its broker has applied the
 * change; Ottla responds afterwards. The broker applies batches of changes in order, and a batch is visible in its
 * responses before all of it is applied. So two more changes are made, the second one when the first one is visible.
 * When the second one is visible too, everything before the first one is in effect.
 */
import { ApiKey } from '@ottla/kafka-protocol';
import { sleep } from '../../support/wait.ts';
import type { Peer } from './peer.ts';

const topic = 'beside-settling';
const config = 'retention.ms';
const waitMsMax = 20_000;
const pollMs = 1;
const noId = '0'.repeat(32);

interface Described {
  readonly results: readonly { readonly configs: readonly { readonly value: string | null }[] }[];
}

interface Topics {
  readonly topics: readonly { readonly name: string; readonly topicId: string; readonly errorCode: number }[];
}

export class Settling {
  readonly #kafka: Peer;
  /** Differs from the values of earlier runs. */
  #changes: number = Date.now();
  #running: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(kafka: Peer) {
    this.#kafka = kafka;
  }

  /** Creates the topic whose config is changed. */
  async begin(): Promise<void> {
    const topics = [{ name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
    await this.#kafka.need(ApiKey.CreateTopics, 5, { topics, timeoutMs: waitMsMax, validateOnly: false });
    await this.#seeTwoChanges();
  }

  /** Resolves when all acknowledged changes are in effect, and the peers have the ids of these topics. */
  async settle(peers: readonly Peer[], names: readonly string[]): Promise<void> {
    await this.#inEffect();
    await Promise.all(peers.map((peer) => learnIds(peer, names)));
  }

  /** Callers during a wait share the next one. */
  #inEffect(): Promise<void> {
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      this.#running = this.#seeTwoChanges();
      return this.#running;
    });
    return this.#next;
  }

  async #seeTwoChanges(): Promise<void> {
    await this.#seeChange();
    await this.#seeChange();
  }

  async #seeChange(): Promise<void> {
    this.#changes += 1;
    const value = String(this.#changes);
    const configs = [{ name: config, configOperation: 0, value }];
    const resource = { resourceType: 2, resourceName: topic };
    await this.#kafka.need(ApiKey.IncrementalAlterConfigs, 1, {
      resources: [{ ...resource, configs }],
      validateOnly: false,
    });
    const requested = { resources: [{ ...resource, configurationKeys: [config] }] };
    const end = performance.now() + waitMsMax;
    while (performance.now() < end) {
      const { results } = await this.#kafka.need<Described>(ApiKey.DescribeConfigs, 2, requested);
      if (results[0]?.configs[0]?.value === value) return;
      await sleep(pollMs);
    }
    throw new Error(`Kafka did not apply a change within ${waitMsMax} ms`);
  }
}

async function learnIds(peer: Peer, names: readonly string[]): Promise<void> {
  const topics = names.map((name) => ({ name, topicId: noId }));
  const response = await peer.need<Topics>(ApiKey.Metadata, 12, { topics, allowAutoTopicCreation: false });
  for (const { name, topicId, errorCode } of response.topics) {
    if (errorCode !== 0) continue;
    const known = peer.topicIds.get(name) ?? [];
    if (!known.includes(topicId)) peer.topicIds.set(name, [...known, topicId]);
  }
}
