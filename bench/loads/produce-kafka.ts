/**
 * Sends prepared Produce frames over one connection with a fixed number in flight, and counts the acknowledged data.
 */
import { FrameSplitter } from '@ottla/kafka-protocol';
import { asError } from '../lib/as-error.ts';
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { produceErrorIn, produceFrame } from '../lib/produce-frames.ts';
import { serve } from '../lib/serve.ts';
import type { LoadOutcome, ProduceLoad } from './load.ts';

serve(run);

async function run(load: ProduceLoad): Promise<LoadOutcome> {
  const batch = prepareBatch(load.batchBytes, load.recordBytes);
  const frames = Array.from({ length: load.partitions }, (_, partition) =>
    produceFrame(load.topic, [partition], load.acks, batch.bytes),
  );
  const connection = await KafkaConnection.open(load.port);
  const { requests, seconds } = await new Sending(connection, frames, load).toEnd();
  connection.close();
  return { requests, records: requests * batch.records, bytes: requests * batch.bytes.length, seconds };
}

class Sending {
  readonly #connection: KafkaConnection;
  readonly #frames: readonly Buffer[];
  readonly #load: ProduceLoad;
  readonly #splitter = new FrameSplitter();
  #sent = 0;
  #responded = 0;
  #startedMs = 0;
  #done: (value: { requests: number; seconds: number }) => void = () => undefined;

  constructor(connection: KafkaConnection, frames: readonly Buffer[], load: ProduceLoad) {
    this.#connection = connection;
    this.#frames = frames;
    this.#load = load;
  }

  toEnd(): Promise<{ requests: number; seconds: number }> {
    return new Promise((resolve, reject) => {
      this.#done = resolve;
      this.#connection.onFailure(reject);
      this.#connection.take = (bytes) => {
        try {
          this.#took(bytes);
        } catch (error) {
          reject(asError(error));
        }
      };
      this.#startedMs = performance.now();
      this.#send();
    });
  }

  get #isOver(): boolean {
    const { seconds, requestsMax = Infinity } = this.#load;
    return this.#sent >= requestsMax || performance.now() - this.#startedMs >= seconds * 1_000;
  }

  #send(): void {
    if (this.#isOver) {
      if (this.#responded === this.#sent)
        this.#done({ requests: this.#sent, seconds: (performance.now() - this.#startedMs) / 1_000 });
      return;
    }
    while (this.#sent - this.#responded < this.#load.inFlight && !this.#isOver) {
      this.#connection.socket.write(this.#frames[this.#sent % this.#frames.length] ?? Buffer.alloc(0));
      this.#sent += 1;
    }
  }

  #took(bytes: Buffer): void {
    for (const frame of this.#splitter.push(bytes)) {
      const error = produceErrorIn(frame);
      if (error !== 0) throw new Error(`a produce request failed with error ${error}`);
      this.#responded += 1;
    }
    this.#send();
  }
}
