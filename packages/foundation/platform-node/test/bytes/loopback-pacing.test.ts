import { once } from 'node:events';
import net from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { avoidLoopbackPacing } from '../../src/bytes/loopback-pacing.ts';
import { cannotReadCongestionControl, congestionControlOf, hostDefault, withoutPacing } from './congestion-control.ts';

test.skipIf(cannotReadCongestionControl).each([
  ['127.0.0.1', withoutPacing],
  ['0.0.0.0', hostDefault],
])('a connection to a port on %s uses %s', async (host, expected) => {
  const server = net.createServer((accepted) => accepted.destroy()).listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  avoidLoopbackPacing(server);

  expect(await congestionControlOf(server)).toBe(expected);
});
