/** The port of `ottla demo`. The console's end-to-end suite runs the whole demo. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { startCluster } from '@ottla/node';
import { expect, test } from 'vitest';
import { ottla } from '../typed.ts';

test('a port that is in use is named, and a free one is given to the first node', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;

  const refused = await ottla('demo', '--port', String(port));
  await once(other.close(), 'close');
  const cluster = await startCluster({ brokers: 1, httpPort: port });
  const { status } = await fetch(`http://127.0.0.1:${port}/readyz`).finally(() => cluster.stop());

  expect(refused.err).toMatch(new RegExp(`port ${port} .*in use.*--port`));
  expect(refused.code).not.toBe(0);
  expect(status).toBe(200);
});

test.each(['65536', 'http', '80.5'])('%s is no port', async (text) => {
  expect((await ottla('demo', '--port', text)).err).toMatch(/from 0 to 65535/);
});
