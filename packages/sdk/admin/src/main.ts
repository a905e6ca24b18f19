/** Probes Kafka addresses for `admin.diagnose`. It uses real sockets, because the client's platform interface has no plain TCP. */
import { connect } from 'node:net';
import { addressText, parseAddress } from '@ottla/client-core';
import { connectTimeoutMs } from './limits.ts';

/** Metadata in version 1: size, API key, version, correlation id, no client id, no topics. */
const metadataRequest = ['0000000e', '0003', '0001', '00000000', 'ffff', '00000000'].join('');

/**
 * Opens a connection and closes it again. Resolves to the reason for a failure, or to undefined. With `nodeId`, it also tries the address
 * that this node gives to Kafka clients there. Behind a published port, that is the address of its container.
 */
export async function whyUnreachable(address: string, nodeId?: number): Promise<string | undefined> {
  const { reason, response } = await exchange(address, nodeId === undefined ? undefined : metadataRequest);
  const advertised = response && addressIn(response, nodeId);
  if (advertised === undefined || advertised === address) return reason;
  const further = await whyUnreachable(advertised);
  return further && `it sends its clients on to ${advertised}: ${further}`;
}

/** A port with TLS closes the connection after the request, which is no failure. */
function exchange(
  address: string,
  request?: string,
): Promise<{ readonly reason?: string; readonly response?: Buffer }> {
  return new Promise((resolve) => {
    const socket = connect(parseAddress(address));
    let isConnected = false;
    const end = (reason: string, response?: Buffer): void => {
      socket.destroy();
      resolve(isConnected ? { ...(response && { response }) } : { reason });
    };
    socket.setTimeout(connectTimeoutMs, () => end('no answer'));
    socket.once('connect', () => {
      isConnected = true;
      if (request === undefined) end('');
      else socket.write(request, 'hex');
    });
    socket.once('data', (response: Buffer) => end('', response));
    socket.once('error', (error) => end(error.message));
    socket.once('close', () => end('closed'));
  });
}

/** After size and correlation id comes the list of brokers, each with id, host, port and rack. */
function addressIn(response: Buffer, nodeId: number | undefined): string | undefined {
  try {
    for (let left = response.readInt32BE(8), at = 12; left > 0; left -= 1) {
      const portAt = at + 6 + response.readUInt16BE(at + 4);
      const address = { host: response.toString('utf8', at + 6, portAt), port: response.readInt32BE(portAt) };
      if (response.readInt32BE(at) === nodeId) return addressText(address);
      at = portAt + 6 + Math.max(0, response.readInt16BE(portAt + 4));
    }
  } catch {
    // The bytes are a TLS alert, or only the start of a long broker list. The advertised address then stays unchecked.
  }
  return undefined;
}
