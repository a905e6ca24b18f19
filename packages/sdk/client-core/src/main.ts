/** Creates the default platform of clients. */

import { hostname } from 'node:os';
import { BufferPool, createConsoleLogger } from '@ottla/base';
import {
  checkRuntime,
  createNodeCompression,
  createNodeRandomness,
  keepAliveTimers,
  nodeClock,
  nodeCrc32c,
  nodeTimers,
} from '@ottla/platform-node';
import { grpcChannels } from '@ottla/rpc';
import type { Duration } from './arguments/duration.ts';
import { safeLogger } from './callbacks.ts';
import { withContainedTimers } from './faults.ts';
import { batchMemoryKeptBytesMax } from './limits.ts';
import { type ClientOptions, withClientDefaults } from './options/options.ts';
import type { ClientPlatform } from './platform.ts';

/** The platform of a client with these options. */
export function platformOf(options: ClientOptions<Duration>): ClientPlatform {
  const { platform, logger } = withClientDefaults(options);
  const base = platform ?? defaultClientPlatform();
  return withContainedTimers({ ...base, logger: logger ? safeLogger(logger, base.logger) : base.logger });
}

let made: ClientPlatform | undefined;

/** The default platform, shared by all clients of the process. */
export function defaultClientPlatform(): ClientPlatform {
  checkRuntime();
  made ??= {
    clock: nodeClock,
    timers: keepAliveTimers,
    randomness: createNodeRandomness(),
    rpc: {
      channel: grpcChannels({ clock: nodeClock, timers: nodeTimers }),
      listen: () => Promise.reject(new Error('the platform of a client has no server')),
    },
    compression: createNodeCompression(),
    crc32c: nodeCrc32c,
    logger: createConsoleLogger({
      nowMs: () => nodeClock.monotonicMs(),
      print: (line) => console.warn(line),
    }),
    buffers: new BufferPool({ keptBytesMax: batchMemoryKeptBytesMax }),
    processName,
  };
  return made;
}

function processName(): string {
  try {
    return `${hostname()}:${process.pid}`;
  } catch {
    // Deno needs a permission for the name of the host.
    return `process ${process.pid}`;
  }
}
