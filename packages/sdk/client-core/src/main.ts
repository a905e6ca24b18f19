/** Creates the default platform of clients. */

import { BufferPool, type Timers } from '@ottla/base';
import { createNodeCompression, createNodeRandomness, nodeClock, nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import { safeLogger } from './callbacks.ts';
import { createConsoleLogger } from './console-logger.ts';
import { batchMemoryKeptBytesMax, timerMsMax } from './limits.ts';
import { type ClientOptions, withClientDefaults } from './options.ts';
import type { ClientPlatform } from './platform.ts';

/**
 * Unlike the servers' timers, these keep the process alive. A program that waits for a record to be sent, or for a
 * retry, must not end before.
 */
const clientTimers: Timers = {
  after: (delayMs, fire) => {
    const handle = setTimeout(fire, Math.min(Math.ceil(delayMs), timerMsMax));
    return { cancel: () => clearTimeout(handle) };
  },
  soon: (task) => void setImmediate(task),
  next: (task) => process.nextTick(task),
};

/** The platform of a client with these options. */
export function platformOf(options: ClientOptions): ClientPlatform {
  const { platform, logger } = withClientDefaults(options);
  const base = platform ?? defaultClientPlatform();
  return { ...base, logger: logger ? safeLogger(logger, base.logger) : base.logger };
}

let made: ClientPlatform | undefined;

/** The default platform, shared by all clients of the process. */
export function defaultClientPlatform(): ClientPlatform {
  made ??= {
    clock: nodeClock,
    timers: clientTimers,
    randomness: createNodeRandomness(),
    rpc: createGrpcNetwork({ clock: nodeClock, timers: nodeTimers }),
    compression: createNodeCompression(),
    crc32c: nodeCrc32c,
    logger: createConsoleLogger({
      nowMs: () => nodeClock.monotonicMs(),
      print: (line) => console.warn(line),
    }),
    buffers: new BufferPool({ keptBytesMax: batchMemoryKeptBytesMax }),
  };
  return made;
}
