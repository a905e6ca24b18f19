/** Forwards TCP connections. */
import { once } from 'node:events';
import net from 'node:net';

/** The other end of a connection. */
export interface Target {
  readonly host: string;
  readonly port: number;
}

/**
 * Listens on an address; port 0 is a free one. `target` selects the other end for each connection. Without one, the
 * connection is closed.
 */
export async function forward(
  host: string,
  port: number,
  target: () => Target | undefined,
): Promise<{ readonly server: net.Server; readonly port: number }> {
  const server = net.createServer((from) => {
    const found = target();
    from.on('error', () => undefined);
    if (found === undefined) {
      from.destroy();
      return;
    }
    const to = net.connect(found);
    to.on('error', () => from.destroy());
    from.on('close', () => to.destroy());
    to.on('close', () => from.destroy());
    from.pipe(to).pipe(from);
  });
  server.listen(port, host);
  await once(server, 'listening');
  return { server, port: (server.address() as net.AddressInfo).port };
}
