/** Prepares the topics of rows, as `add` and `send` would have done. They leave it to the relay, so that they work without the cluster. */
import {
  type ClientOptions,
  Connection,
  errorOfItem,
  type OutboxDestination,
  partitionOfJob,
  platformOf,
  RequestFailedError,
  resolveClientOptions,
  serdes,
} from '@ottla/client-core';
import { Queue, StepQueue } from '@ottla/queue';
import { destinationsMax, stepMsMax } from './limits.ts';
import { contentOf, type Row, type RowRecord } from './row.ts';

export class Destinations {
  readonly #options: ClientOptions;
  readonly #connection: Connection;
  /** By topic and options. */
  readonly #queues = new Map<string, Queue<Uint8Array | null, Uint8Array | null>>();
  /** The topics of plain records. Each promise resolves when its topic exists. */
  readonly #topics = new Map<string, Promise<void>>();

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#connection = new Connection(resolveClientOptions(options), platformOf(options));
  }

  /** Converts rows to records. Resolves when all their topics exist. */
  async recordsOf(rows: readonly Row[]): Promise<RowRecord[]> {
    if (this.#queues.size + this.#topics.size > destinationsMax) await this.forget();
    const contents = rows.map(contentOf);
    // Queues come first. A plain record would create their topic without its partitions and its retention.
    const partitions = await Promise.all(
      contents.map(
        async ({ record, destination: { queue } }) =>
          queue && partitionOfJob(this.#queueOf(record.topic, queue), record),
      ),
    );
    const plain = contents.filter(({ destination }) => destination.queue === undefined);
    await Promise.all(plain.map(({ record, destination }) => this.#ensureTopic(record.topic, destination)));
    return contents.map(({ record }, index) => {
      const partition = partitions[index];
      return partition === undefined ? record : { ...record, partition };
    });
  }

  /** Whether the cluster reports that the topic does not exist. False if no node responds. */
  isMissing(topic: string): Promise<boolean> {
    return this.#readTopic(topic, false).then(
      () => false,
      (error: unknown) => error instanceof RequestFailedError && error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION',
    );
  }

  /** The next rows read their topics again. */
  async forget(): Promise<void> {
    const queues = [...this.#queues.values()];
    this.#queues.clear();
    this.#topics.clear();
    await Promise.all(queues.map((queue) => queue.close(0)));
  }

  async close(): Promise<void> {
    this.#connection.close();
    await this.forget();
  }

  #queueOf(name: string, options: object): object {
    const id = `${name} ${JSON.stringify(options)}`;
    const topic = { name, key: serdes.bytes, value: serdes.bytes };
    const all = { ...options, ...this.#options, addTimeout: stepMsMax };
    const hasSteps = 'steps' in options && options.steps === true;
    return this.#queues.getOrInsertComputed(id, () => (hasSteps ? new StepQueue(topic, all) : new Queue(topic, all)));
  }

  /** Checks or creates a plain record's topic. The relay's producer does not, since it would give a deleted queue the default retention. */
  #ensureTopic(name: string, { createsTopic = false }: OutboxDestination): Promise<void> {
    const id = `${name} ${createsTopic}`;
    return this.#topics.getOrInsertComputed(id, () => this.#readTopic(name, createsTopic));
  }

  async #readTopic(name: string, allowAutoCreate: boolean): Promise<void> {
    const { topics } = await this.#connection.readMetadata({ topics: [name], allTopics: false, allowAutoCreate });
    const [{ error, created } = {}] = topics;
    if (created === true) this.#connection.platform.logger.info('producer.topic.created', { topic: name });
    if (error === undefined) return;
    const failure = errorOfItem(error, `topic ${name}`);
    const { kafkaError } = failure;
    if (kafkaError !== 'UNKNOWN_TOPIC_OR_PARTITION') throw failure;
    throw new RequestFailedError(`topic ${name} does not exist; run "ottla topic create ${name}"`, { kafkaError });
  }
}
