/** An honest client that works at the same time as the others, and reports its response times. */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { fetchRequest, produceRequest, type RawClient } from '../../support/raw-client.ts';
import { sleep } from '../../support/wait.ts';
import { batchOf } from './batches.ts';

interface ProbeResponse {
  readonly responses: readonly { readonly partitionResponses: readonly { errorCode: number; baseOffset: number }[] }[];
}
interface Fetched {
  readonly responses: readonly {
    readonly partitions: readonly { errorCode: number; records: Uint8Array | null }[];
  }[];
}

/** The pause between two rounds. */
const restMs = 5;
/** After this time, a round counts as not served. */
const roundMsMax = 30_000;

export class Probe {
  readonly #client: RawClient;
  readonly #topic: string;
  readonly #batch: Uint8Array;
  readonly #roundsMs: number[] = [];
  #failure: string | undefined;
  #stopped = false;
  readonly #done: Promise<void>;

  /** Starts immediately. The topic exists, and only the probe uses it. */
  constructor(client: RawClient, topic: string, batchBytes: number) {
    this.#client = client;
    this.#topic = topic;
    this.#batch = batchOf(batchBytes);
    this.#done = this.#run();
  }

  /** Ends, expects that each round was served, and returns the duration of the rounds of produce and fetch. */
  async stop(): Promise<{ readonly rounds: number; readonly p50: number; readonly p99: number; readonly max: number }> {
    this.#stopped = true;
    await this.#done;
    this.#client.socket.destroy();
    expect.soft(this.#failure, 'why the honest client was not served').toBeUndefined();
    const sorted = this.#roundsMs.toSorted((a, b) => a - b);
    const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
    return { rounds: sorted.length, p50: at(0.5), p99: at(0.99), max: sorted.at(-1) ?? 0 };
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const startMs = performance.now();
      try {
        const late = setTimeout(() => this.#client.socket.destroy(), roundMsMax);
        await this.#round().finally(() => clearTimeout(late));
      } catch (error) {
        this.#failure = String(error);
        return;
      }
      this.#roundsMs.push(performance.now() - startMs);
      await sleep(restMs);
    }
  }

  async #round(): Promise<void> {
    const produced = await this.#client.send<ProbeResponse>(
      ApiKey.Produce,
      9,
      produceRequest(this.#topic, this.#batch),
    );
    const { errorCode, baseOffset } = produced.responses[0]?.partitionResponses[0] ?? { errorCode: -1, baseOffset: -1 };
    if (errorCode !== 0) throw new Error(`its produce was refused with code ${errorCode}`);
    const request = fetchRequest(this.#topic, 4_000_000, 5000, baseOffset);
    const fetched = await this.#client.send<Fetched>(ApiKey.Fetch, 12, request);
    const got = fetched.responses[0]?.partitions[0];
    if (got?.errorCode !== 0 || (got.records?.length ?? 0) === 0) throw new Error('its fetch brought nothing');
  }
}
