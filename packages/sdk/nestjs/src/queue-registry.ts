import { isDeepStrictEqual } from 'node:util';
import type { OnApplicationShutdown } from '@nestjs/common';
import { Client } from '@ottla/client';
import {
  clientOptionNames,
  connectionOptionNames,
  type Duration,
  durationOption,
  flagOption,
  InvalidOptionError,
  objectArgument,
  withClientDefaults,
  writeLimitNames,
} from '@ottla/client-core';
import { Queue, type QueueOptions, type QueueTopic, StepQueue } from '@ottla/queue';

/** The part of a `Node` from `startNode` that the module uses. */
export interface OwnedNode {
  connect(): Promise<Client>;
  announceStop?(): void;
  stop(): Promise<void>;
}

/** The options of `QueueModule.forRoot`. Any `Queue` options here are the defaults for all queues. */
export interface QueueModuleOptions<Time extends Duration = number> extends Omit<QueueOptions<Time>, 'group'> {
  /**
   * A client from `connect`, which the module closes on shutdown. Default: a new client, created from the other options
   * in this object.
   */
  readonly client?: Client | undefined;
  /**
   * A node from `startNode`. The module connects to it, unless you also pass `client`, and stops it as the last step of a
   * shutdown.
   *
   * @example
   * QueueModule.forRootAsync({ useFactory: async () => ({ node: await startNode({ dataDir: 'ottla-data' }) }) });
   */
  readonly node?: OwnedNode | undefined;
  /** Set to false in a process that only adds jobs, so that its processors start no workers. Default: true. */
  readonly workers?: boolean | undefined;
  /**
   * How long a shutdown waits for active jobs. Then they go to other workers, without using up an attempt. Default:
   * 30 000.
   */
  readonly closeTimeoutMs?: Time | undefined;
}

export interface RegisterQueueOptions<Time extends Duration = number> extends QueueOptions<Time> {
  /** The name for `@InjectQueue` and `@Processor`. */
  readonly name: string;
  /** The name of the topic, or a typed topic. Default: `name`. */
  readonly topic?: string | QueueTopic<never, never, unknown, unknown> | undefined;
}

type AnyQueue = Queue<never, never, unknown, unknown>;

function newQueue(topic: NonNullable<RegisterQueueOptions['topic']>, options: QueueOptions<Duration>): AnyQueue {
  return options.steps === true ? new StepQueue(topic, { ...options, steps: true }) : new Queue(topic, options);
}

/** The queues of one application, one for each name. */
export class QueueRegistry implements OnApplicationShutdown {
  readonly hasWorkers: boolean;
  readonly closeTimeoutMs: number;
  readonly defaults: QueueOptions<Duration>;
  readonly client: Client;
  readonly node: OwnedNode | undefined;
  readonly #queues = new Map<string, { readonly queue: AnyQueue; readonly options: RegisterQueueOptions<Duration> }>();

  /** Nest calls no hooks after a failed start, so a failure here stops the node. */
  static async open(options: QueueModuleOptions<Duration> = {}): Promise<QueueRegistry> {
    const { node, client } = objectArgument('options', options, 'an object');
    if (node === undefined) return new QueueRegistry(options);
    if (typeof (node as Partial<OwnedNode> | null)?.stop !== 'function')
      throw new InvalidOptionError(
        'node must be the result of await startNode(…); call it in the useFactory of forRootAsync',
      );
    try {
      const other = connectionOptionNames.find((name) => options[name] !== undefined);
      if (other !== undefined)
        throw new InvalidOptionError(
          `forRoot has both node and ${other}; remove one, or pass client: await node.connect({ ${other} }) beside node`,
        );
      return new QueueRegistry({ ...options, client: client ?? (await node.connect()) });
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  private constructor({ workers = true, closeTimeoutMs = 30_000, node, ...defaults }: QueueModuleOptions<Duration>) {
    if ((defaults as QueueOptions<Duration>).group !== undefined)
      throw new InvalidOptionError(
        'forRoot has no option "group", because queues of one group share their attempts, limits and pause; give each queue its own in registerQueue',
      );
    this.hasWorkers = flagOption('workers', workers);
    this.closeTimeoutMs = durationOption('closeTimeoutMs', closeTimeoutMs, 0, 86_400_000);
    this.defaults = defaults;
    this.node = node;
    const common = Object.entries(withClientDefaults(defaults)).filter(
      ([name]) => name in clientOptionNames.names || name in writeLimitNames,
    );
    this.client = defaults.client ?? new Client(Object.fromEntries(common));
  }

  /** Returns the queue of this name. Refuses differing options, or the order of the modules would decide which ones the worker gets. */
  register(options: RegisterQueueOptions<Duration>): AnyQueue {
    const { name, topic = name, ...rest } = options;
    // Drop undefined options, or `bootstrapServers: process.env.UNSET` would mean localhost instead of the cluster of `forRoot`.
    const own = Object.fromEntries(Object.entries<unknown>(rest).filter(([, value]) => value !== undefined));
    const entry = this.#queues.get(name) ?? { options, queue: newQueue(topic, this.#withDefaults(own)) };
    if (!isDeepStrictEqual(entry.options, options))
      throw new InvalidOptionError(
        `queue ${name} is registered twice with different options; give both the same, or register it in one module that has exports: [QueueModule], and import that`,
      );
    this.#queues.set(name, entry);
    return entry.queue;
  }

  /** Nest calls this hook after it has closed the HTTP server, so the last requests can still add jobs. */
  async onApplicationShutdown(): Promise<void> {
    // Close the client first, because its consumers may still add jobs to a queue that has connections of its own.
    await this.client
      .close(this.closeTimeoutMs)
      .finally(() => Promise.all([...this.#queues.values()].map(({ queue }) => queue.close(this.closeTimeoutMs))))
      .finally(() => this.node?.stop());
  }

  /** A queue with an address or login of its own cannot share the connections. */
  #withDefaults(own: QueueOptions<Duration>): QueueOptions<Duration> {
    if (connectionOptionNames.some((name) => name in own)) return { ...withClientDefaults(this.defaults), ...own };
    const {
      bootstrapServers: _servers,
      clusterChange: _change,
      tls: _tls,
      sasl: _sasl,
      platform: _platform,
      ...defaults
    } = this.defaults;
    return { ...defaults, client: this.client, ...own };
  }
}
