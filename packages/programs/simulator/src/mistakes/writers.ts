/** Runs one producer for each topic, and adds each acknowledged record to the `Ledger`, the list of records that must survive. */
import { messageOf } from '@ottla/base';
import { Producer } from '@ottla/producer';
import type { SeededRandomness } from '@ottla/testing';
import type { Cluster } from '../cluster/cluster.ts';
import type { RunControl } from '../run-control.ts';
import { type Ledger, valueOf } from './ledger.ts';

interface WritersOptions {
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly cluster: Cluster;
  readonly ledger: Ledger;
  readonly hostPrefix: string;
  readonly bootstrapServers: () => string;
}

const writeEveryMs = 400;

export class Writers {
  readonly #options: WritersOptions;
  #values = 0;
  #isWriting = false;
  #ended: Promise<unknown> = Promise.resolve();

  constructor(options: WritersOptions) {
    this.#options = options;
  }

  start(topics: readonly string[]): void {
    this.#isWriting = true;
    this.#ended = Promise.all(topics.map((topic) => this.#write(topic)));
  }

  stop(): Promise<unknown> {
    this.#isWriting = false;
    return this.#ended;
  }

  /** One record at a time. A send may fail, because the partition may lose the state of its producer; a new producer then continues. */
  async #write(topic: string): Promise<void> {
    const { control, ledger } = this.#options;
    let producer = this.#producer();
    while (this.#isWriting) {
      this.#values += 1;
      const value = valueOf(topic, this.#values);
      try {
        const { offset } = await producer.send({ topic, partition: 0, value });
        ledger.acknowledged(offset, value);
      } catch (error) {
        control.timeline.note('producer', messageOf(error));
        await producer.close(0);
        producer = this.#producer();
      }
      await control.pause(writeEveryMs);
    }
    await producer.close();
  }

  #producer(): Producer<string, string> {
    const { chance, cluster, hostPrefix, bootstrapServers } = this.#options;
    this.#values += 1;
    const name = `producer-${hostPrefix}${this.#values}`;
    const platform = cluster.clientPlatform(name, chance.stream(name));
    const limits = { lingerMs: 0, requestTimeoutMs: 1500, deliveryTimeoutMs: 3000, maxBlockMs: 3000 };
    return new Producer({ bootstrapServers: bootstrapServers(), platform, acks: 'all', ...limits });
  }
}
