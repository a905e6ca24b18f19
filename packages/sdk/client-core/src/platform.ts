/** The ports of a client. */
import type { Platform } from '@ottla/base';

/** Pass other ports to run a client with virtual time or on the in-memory network. */
export type ClientPlatform = Pick<
  Platform,
  'clock' | 'timers' | 'randomness' | 'rpc' | 'compression' | 'crc32c' | 'logger'
> & {
  /** The pool for the memory of batches. Without it, each batch gets new memory. */
  readonly buffers?: Platform['buffers'];
  /** The host and the id of the process, such as "web-1:4711". It names a worker in the failed attempts of jobs. */
  readonly processName?: () => string;
};
