/**
 * A proxy on loopback that delays each response. It has a process of its own, so that it takes no time from the thread of a client. It sends
 * its port to its parent, and gets the folders whose uploads it confirms without passing them on.
 */
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

const [port, delayMs] = process.argv.slice(2).map(Number);
const discarded: string[] = [];

const proxy = createServer((asked, response) => {
  const { method, url: path = '', headers } = asked;
  if (method === 'PUT' && discarded.some((folder) => path.includes(folder))) {
    asked.resume().on('end', () => setTimeout(() => response.end(), delayMs));
    return;
  }
  const passed = request({ host: '127.0.0.1', port, method, path, headers }, (result) => {
    result.on('error', () => response.destroy());
    setTimeout(() => result.pipe(response.writeHead(result.statusCode ?? 502, result.headers)), delayMs);
  });
  passed.on('error', () => response.destroy());
  asked.on('error', () => passed.destroy());
  asked.pipe(passed);
});
proxy.listen(0, '127.0.0.1', () => process.send?.((proxy.address() as AddressInfo).port));
process.on('message', (folder: string) => process.send?.(discarded.push(folder)));
process.on('disconnect', () => process.exit());
