export * from './bytes/node-byte-network.ts';
export * from './cgroups.ts';
export * from './check-runtime.ts';
export * from './checksum/node-crc32c.ts';
export * from './clock.ts';
export { missingNativeModules } from './compression/native-module.ts';
export * from './compression/node-compression.ts';
export * from './files/node-file-system.ts';
export * from './files/system-calls.ts';
export * from './files/windows-files.ts';
export * from './free-memory.ts';
export * from './hashing.ts';
export * from './key-value/level-key-value-stores.ts';
export * from './logs/pino-logger.ts';
export * from './memory/memory-file-system.ts';
export * from './memory/memory-key-value-stores.ts';
export * from './metrics/prometheus-metrics.ts';
export * from './node-platform.ts';
export * from './object-store-tools.ts';
export * from './parent-death.ts';
export * from './randomness.ts';
export * from './timers.ts';
export {
  dnsNamesOf,
  expiryProblem,
  materialOf,
  type Pem,
  PemError,
  readPem,
  type TlsMaterial,
  validityProblem,
} from './tls/pem.ts';
export * from './tls/tls-client.ts';
export * from './tls/tls-files.ts';
export * from './tls/tls-server.ts';
export { createNodeWorkerPool, type NodeWorkerPoolOptions } from './workers/node-worker-pool.ts';
export * from './workers/serve-tasks.ts';
