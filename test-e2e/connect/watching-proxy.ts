/** A TCP proxy on the loopback interface, through which a test sees the requests of a client and can delay them. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface WatchingProxy extends Disposable {
  readonly port: number;
}

/** Bytes from a client are forwarded when `watch` has resolved. */
export async function watchingProxy(port: number, watch: (bytes: Buffer) => unknown): Promise<WatchingProxy> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: '127.0.0.1', port, noDelay: true });
    let turn: Promise<unknown> = Promise.resolve();
    client.on('data', (bytes: Buffer) => {
      turn = turn.then(() => watch(bytes)).then(() => upstream.write(bytes));
    });
    upstream.pipe(client);
    for (const socket of [client, upstream]) sockets.add(socket.on('error', () => client.destroy()));
    client.on('close', () => upstream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
