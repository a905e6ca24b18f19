/**
 * A TCP proxy on the loopback interface that delays all bytes and keeps their order: a network with a round-trip time.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface DelayingProxy {
  readonly port: number;
  /** The most bytes that were on their way at once. */
  inFlightBytesMax(): number;
  close(): void;
}

/** Forwards connections to `port`. Each direction has a delay of half of `roundTripMs`. */
export async function delayingProxy(port: number, roundTripMs: number): Promise<DelayingProxy> {
  const sockets = new Set<Socket>();
  let inFlightBytes = 0;
  let inFlightBytesMax = 0;
  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.setNoDelay(true);
    from.on('data', (bytes) => {
      inFlightBytes += bytes.length;
      inFlightBytesMax = Math.max(inFlightBytesMax, inFlightBytes);
      setTimeout(() => {
        inFlightBytes -= bytes.length;
        to.write(bytes);
      }, roundTripMs / 2);
    });
    from.on('error', () => to.destroy());
    from.on('close', () => setTimeout(() => to.destroy(), roundTripMs / 2));
  };
  const server = createServer((client) => {
    const upstream = connect({ host: '127.0.0.1', port });
    forward(client, upstream);
    forward(upstream, client);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    inFlightBytesMax: () => inFlightBytesMax,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
