/**
 * A whole broker on a virtual machine, with a real log, metadata service and listener. Only time, disk and network are
 * virtual.
 */
import { pbkdf2Sync } from 'node:crypto';
import { type BrokerId, BufferPool, createSameThreadPool, ErrorCode, type Hashing, resolveSettings } from '@ottla/base';
import { type LogManager, openLogManager } from '@ottla/log';
import { brokerConfigsOfNodes } from '@ottla/metadata-core';
import { MetadataService, quorumOfOne } from '@ottla/metadata-service';
import { createNodeCompression, nodeCrc32c, nodeHashing } from '@ottla/platform-node';
import {
  createRecordingLogger,
  createRecordingMetrics,
  createSeededRandomness,
  type RecordingLogger,
  VirtualDisk,
  VirtualKeyValueStores,
  VirtualNetwork,
  VirtualTime,
} from '@ottla/testing';
import {
  type Broker,
  brokerSettingDeclarations,
  brokerSettings,
  type Caller,
  createBroker,
  logSettingsOf,
  nodeDefaults,
  type VerifyToken,
} from '../../src/index.ts';
import { TestClient } from './test-client.ts';

export interface TestNodeOptions {
  /** Settings as texts, by name. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The duration of a sync in milliseconds. It can be changed on the node. Default 0: a few microseconds. */
  readonly syncMs?: number;
  /** The duration of the next read from a file in milliseconds, if `syncMs` is given. Default: none. */
  readonly readMs?: () => number;
  /** Splits the bytes on the network at random positions. */
  readonly networkSeed?: number;
  /** The size of the tail cache in bytes. 0: all reads are from files. */
  readonly tailCacheBytesMax?: number;
  readonly verifyToken?: VerifyToken;
  /** The limit of the heap that the node assumes. Default: none. */
  readonly heapBytesMax?: number | undefined;
}

const nodeId = 1 as BrokerId;
const kafkaPort = 9092;
const directory = '/data';
/** Like most real sizes, it is no multiple of 20, so the share that must be free is a fraction. */
const volumeBytes = 2_999_999;

/** Starts a node. */
export async function startTestNode(options: TestNodeOptions = {}): Promise<TestNode> {
  const node = new TestNode(options);
  await node.time.settle(node.start());
  return node;
}

export class TestNode {
  readonly time = new VirtualTime();
  readonly logger: RecordingLogger = createRecordingLogger();
  readonly metrics = createRecordingMetrics();
  readonly files: VirtualDisk;
  readonly network: VirtualNetwork;
  syncMs: number;
  /** Free bytes on the volume of the logs. */
  freeBytes = 1_000_000;
  /** The number of hashed passwords. */
  hashes = 0;
  readonly #keyValueStores = new VirtualKeyValueStores();
  readonly #options: TestNodeOptions;
  #broker: Broker | undefined;
  #logManager: LogManager | undefined;
  #metadata: MetadataService | undefined;
  #starts = 0;

  constructor(options: TestNodeOptions) {
    this.#options = options;
    const { timers } = this.time;
    const { syncMs, readMs = () => 0, networkSeed } = options;
    this.syncMs = syncMs ?? 0;
    const delayMs = (operation: string): number =>
      operation === 'sync' ? this.syncMs : operation === 'read' ? readMs() : 0;
    const timing = { timers, delayMs };
    this.files = syncMs === undefined ? new VirtualDisk() : new VirtualDisk({ timing });
    this.network = new VirtualNetwork({
      timers,
      ...(networkSeed === undefined ? {} : { randomness: createSeededRandomness(networkSeed) }),
    });
  }

  get broker(): Broker {
    return this.#broker!;
  }

  get logManager(): LogManager {
    return this.#logManager!;
  }

  get metadata(): MetadataService {
    return this.#metadata!;
  }

  async start(): Promise<void> {
    const platform = this.#platform();
    const settings = this.#settings();
    const log = quorumOfOne({
      platform,
      stores: this.#keyValueStores,
      path: `${directory}/metadata`,
      crc32c: nodeCrc32c,
      clusterId: 'test',
      nodeId,
      expectExisting: this.#starts > 1,
    });
    const node = nodeDefaults(settings, nodeId);
    this.#metadata = new MetadataService({
      log,
      platform,
      node,
      onFailure: (error) => {
        throw error;
      },
    });
    await this.#metadata.start();
    const buffers = new BufferPool({ poison: true });
    await this.#metadata.submit({ kind: 'initialiseCluster', clusterId: 'test-cluster' });
    this.#logManager = await openLogManager({
      ports: { ...platform, buffers, files: this.files, crc32c: nodeCrc32c },
      metrics: this.metrics,
      directory: `${directory}/logs`,
      settingsOf: logSettingsOf(this.#metadata, settings, nodeId),
      trustMs: brokerSettings(settings).readTrustMs,
      // The batches of tests are small.
      rangeBytesMin: 200,
      ...(this.#options.tailCacheBytesMax === undefined ? {} : { tailCacheBytesMax: this.#options.tailCacheBytesMax }),
    });
    this.#broker = createBroker({
      platform: { ...platform, buffers, files: this.files, heapBytesMax: this.#options.heapBytesMax ?? Infinity },
      nodeId,
      login: { hashing: this.#hashing(), verifyToken: this.#options.verifyToken, isSecured: true },
      directoryId: 'directory-1',
      metadata: this.#metadata,
      logManager: this.#logManager,
      settings,
      logDirectory: `${directory}/logs`,
      freeBytes: async () => this.freeBytes,
      volumeBytes: async () => volumeBytes,
      version: 'test',
    });
    await this.#broker.start();
    await this.#broker.listenKafka('0.0.0.0', kafkaPort);
    const endpoint = { name: 'kafka', host: 'node', port: kafkaPort, securityProtocol: 'PLAINTEXT' as const };
    const registered = await this.#broker.register([endpoint]);
    if (registered.code !== ErrorCode.NONE) throw new Error(registered.message);
  }

  /** Stops the node normally. */
  async stop(): Promise<void> {
    await this.time.settle(
      (async () => {
        await this.#broker?.stop(100);
        await this.#logManager?.close();
        await this.#metadata?.stop();
      })(),
    );
  }

  /** Stops the node and starts it again on the same disk. */
  async restart(): Promise<void> {
    await this.stop();
    await this.time.settle(this.start());
  }

  /** A client from another host. */
  connect(host = 'client'): Promise<TestClient> {
    return this.time.settle(TestClient.connect(this.network.host(host), { host: 'node', port: kafkaPort }));
  }

  /** Advances the time until the promise settles. */
  settle<T>(promise: Promise<T>): Promise<T> {
    return this.time.settle(promise);
  }

  /** Creates a topic through the services. */
  async createTopic(
    name: string,
    partitions = 1,
    configs: Readonly<Record<string, string>> = {},
    caller: Caller = testCaller,
  ): Promise<string> {
    const topic = {
      name,
      partitions,
      replicationFactor: 1,
      assignments: [],
      configs: new Map(Object.entries(configs)),
    };
    const request = { topics: [topic], validateOnly: false, timeoutMs: 10_000 };
    const [created] = await this.settle(this.broker.services.topics.create(caller, request));
    if (created?.outcome.code !== ErrorCode.NONE) throw new Error(created?.outcome.message);
    return created.topicId;
  }

  /** Virtual time does not wait for other threads, so passwords are hashed in this one. */
  #hashing(): Hashing {
    const derive: Hashing['derive'] = async (algorithm, password, salt, iterations) => {
      this.hashes += 1;
      return pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm);
    };
    return { ...nodeHashing, derive };
  }

  #platform() {
    this.#starts += 1;
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
    return {
      clock: this.time.clock,
      timers: this.time.timers,
      randomness: createSeededRandomness(this.#starts),
      bytes: this.network.host('node'),
      logger: this.logger,
      metrics: this.metrics,
      ...tools,
      workerPool: createSameThreadPool({ timers: this.time.timers, ...tools }),
    };
  }

  #settings() {
    const texts = new Map(Object.entries(this.#options.settings ?? {}));
    const declarations = [...brokerSettingDeclarations, ...brokerConfigsOfNodes];
    const resolved = resolveSettings(declarations, [{ name: 'test', texts }]);
    if (resolved.problems.length > 0) throw new Error(resolved.problems[0]?.sentence);
    return resolved;
  }
}

/** An internal caller. */
export const testCaller = {
  principal: { kind: 'anonymous', name: 'ANONYMOUS' },
  clientId: 'test',
  host: '127.0.0.1',
  listener: 'internal',
} as const;
