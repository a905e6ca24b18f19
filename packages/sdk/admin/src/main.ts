/** The real network for `admin.diagnose`. The ports of a client have no plain TCP, which the Kafka addresses need. */
import { connect } from 'node:net';
import { parseAddress } from '@ottla/client-core';
import { connectTimeoutMs } from './limits.ts';

/** Opens a connection and closes it again. Resolves to the reason for a failure, or to undefined. */
export function whyUnreachable(address: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(parseAddress(address));
    const end = (reason: string | undefined): void => {
      socket.destroy();
      resolve(reason);
    };
    socket.setTimeout(connectTimeoutMs, () => end('no answer'));
    socket.once('connect', () => end(undefined));
    socket.once('error', (error) => end(error.message));
  });
}
