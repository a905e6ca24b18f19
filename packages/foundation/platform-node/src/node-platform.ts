/** Combines all ports for Node. */
import {
  BufferPool,
  createSameThreadPool,
  type Logger,
  type Metrics,
  type Platform,
  type RpcNetwork,
} from '@ottla/base';
import { nodeByteNetwork } from './bytes/node-byte-network.ts';
import { checkRuntime } from './check-runtime.ts';
import { nodeCrc32c } from './checksum/node-crc32c.ts';
import { nodeClock } from './clock.ts';
import { createNodeCompression } from './compression/node-compression.ts';
import { createNodeFileSystem } from './files/node-file-system.ts';
import { heapLimitBytes } from './heap-limit.ts';
import { levelKeyValueStores } from './key-value/level-key-value-stores.ts';
import { createPinoLogger } from './logs/pino-logger.ts';
import { createPrometheusMetrics } from './metrics/prometheus-metrics.ts';
import { createNodeRandomness } from './randomness.ts';
import { nodeTimers } from './timers.ts';
import { createNodeWorkerPool } from './workers/node-worker-pool.ts';

export interface NodePlatformOptions {
  /** Creates the RPC port. Its package depends on this one, so the caller passes it. */
  readonly rpc: (parts: Omit<Platform, 'rpc'>) => RpcNetwork;
  /** Default: JSON on standard output, from `info` on. */
  readonly logger?: Logger;
  readonly metrics?: Metrics;
  /** The program of the worker threads (`serveTasks`). Default: tasks run in the main thread. */
  readonly workerEntry?: URL;
  /** Ports that replace those for Node, such as the memory file system. */
  readonly overrides?: Partial<Omit<Platform, 'rpc' | 'logger' | 'metrics'>>;
}

/** Creates the platform of a process. Nothing is opened or loaded before its first use. */
export function createNodePlatform(options: NodePlatformOptions): Platform {
  checkRuntime();
  const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
  const parts: Omit<Platform, 'rpc'> = {
    clock: nodeClock,
    timers: nodeTimers,
    randomness: createNodeRandomness(),
    files: createNodeFileSystem(),
    keyValueStores: levelKeyValueStores,
    bytes: nodeByteNetwork,
    buffers: new BufferPool(),
    ...tools,
    workerPool:
      options.workerEntry === undefined
        ? createSameThreadPool({ timers: nodeTimers, ...tools })
        : createNodeWorkerPool({ entry: options.workerEntry }),
    logger: options.logger ?? createPinoLogger(),
    metrics: options.metrics ?? createPrometheusMetrics(),
    heapBytesMax: heapLimitBytes(),
    ...options.overrides,
  };
  return { ...parts, rpc: options.rpc(parts) };
}
