import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { liveSilenceMsMax } from '../../src/http/limits.ts';
import { LiveConnections, PortRequest } from '../../src/http/live-connections.ts';

it('closes the connection of a live reader only if nothing was written between two checks', async () => {
  const server = createServer({ IncomingMessage: PortRequest }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const live = new LiveConnections(server, {
    handle: async (_, response) => response.flushHeaders(),
    refuse: () => undefined,
  });
  onTestFinished(() => {
    live.close();
    vi.useRealTimers();
    server.close();
  });
  const request = get(`http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v1/topics/t/key/events?key=k`);
  const [socket] = (await once(server, 'connection')) as [Socket];
  await once(request, 'response');

  vi.advanceTimersByTime(liveSilenceMsMax);
  socket.write(':\n\n');
  vi.advanceTimersByTime(liveSilenceMsMax);
  expect(socket.destroyed).toBe(false);
  vi.advanceTimersByTime(liveSilenceMsMax);

  expect(socket.destroyed).toBe(true);
});
