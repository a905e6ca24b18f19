export * from './assert.ts';
export * from './errors/compression-error.ts';
export * from './errors/error-code.ts';
export * from './errors/error-table.ts';
export * from './errors/explain-file-error.ts';
export * from './errors/file-system-error.ts';
export * from './errors/key-value-store-error.ts';
export * from './errors/network-error.ts';
export * from './errors/ottla-error.ts';
export * from './errors/protocol-outcome.ts';
export * from './errors/rpc-error.ts';
export * from './errors/worker-error.ts';
export * from './host-and-port.ts';
export * from './ids.ts';
export { workerTasksWaitingMax } from './limits.ts';
export * from './memory/buffer-pool.ts';
export * from './memory/buffer-ref.ts';
export * from './message-text.ts';
export * from './murmur2.ts';
export * from './name-of-value.ts';
export * from './parse-time.ts';
export * from './partition-numbers.ts';
export * from './ports/byte-network.ts';
export * from './ports/checksum.ts';
export * from './ports/clock.ts';
export * from './ports/compression.ts';
export * from './ports/file-system.ts';
export * from './ports/hashing.ts';
export * from './ports/key-value-store.ts';
export * from './ports/logger.ts';
export * from './ports/metrics.ts';
export * from './ports/page-cache.ts';
export * from './ports/platform.ts';
export * from './ports/randomness.ts';
export * from './ports/rpc.ts';
export * from './ports/timers.ts';
export * from './ports/tls.ts';
export * from './ports/worker-pool.ts';
export * from './printable.ts';
export * from './random-id.ts';
export * from './settings/declaration.ts';
export * from './settings/nearest-name.ts';
export {
  formatSetting,
  type ParsedSetting,
  parseSetting,
  settingProblem,
} from './settings/parse.ts';
export * from './settings/parse-typed.ts';
export * from './settings/password-file.ts';
export * from './settings/resolve.ts';
export * from './settings/text-encoding.ts';
export * from './throttled-log.ts';
export * from './throttled-repeater.ts';
export * from './version.ts';
export * from './workers/same-thread-pool.ts';
export * from './workers/task-queue.ts';
