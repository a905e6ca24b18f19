/** Reads the congestion control of connections. Only on a host with BBR can it differ from the default. */
import net from 'node:net';
import { defaultCongestionControl } from '../../src/bytes/loopback-pacing.ts';
import { linuxCalls, loadKoffi } from '../../src/files/linux-calls.ts';

const tcpLevel = 6;
const tcpCongestion = 13;

export const hostDefault: string = defaultCongestionControl();
export const withoutPacing: string = hostDefault.startsWith('bbr') ? 'reno' : hostDefault;
export const cannotReadCongestionControl: boolean = typeof linuxCalls() === 'string' || hostDefault === '';

/** Connects to a server of this process, and returns the congestion control of the server's end. */
export function congestionControlOf(server: net.Server): Promise<string> {
  const getsockopt = loadKoffi().load('libc.so.6').func('int getsockopt(int, int, int, void *, void *)');
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  return new Promise((resolve) => {
    server.prependOnceListener('connection', (accepted) => {
      const { fd } = (accepted as unknown as { _handle: { fd: number } })._handle;
      const name = Buffer.alloc(16);
      getsockopt(fd, tcpLevel, tcpCongestion, name, Uint32Array.of(name.length));
      client.destroy();
      resolve(name.toString('latin1', 0, name.indexOf(0)));
    });
  });
}
