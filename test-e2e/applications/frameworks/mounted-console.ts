/** The console that the recipe for Next.js mounts behind the application's login. */
import { expect } from 'vitest';
import { launchBrowser, Visitor } from '../../web/console/browser.ts';
import { outsideClient } from './restarts.ts';
import type { Server } from './server.ts';

export async function redriveInConsole(server: Server): Promise<void> {
  const url = `${server.url}/admin/queues`;
  await using client = await outsideClient(server);
  const emails = await client.queue<string>('emails');
  await server.probe('nobody');
  await server.until('the job is dead', async () => (await emails.describe()).dead === 1);

  await using browser = await launchBrowser();
  const visitor = await Visitor.at(browser, url);
  const requests = new Map<string, { method: string; url: string; body: string | null }>();
  visitor.page.on('request', (one) =>
    requests.set(`${one.method()} ${one.url()}`, { method: one.method(), url: one.url(), body: one.postData() }),
  );
  await visitor.page.context().addCookies([{ name: 'session', value: 'admin', url: server.url }]);
  await visitor.page.goto(`${url}#/queues/emails?state=dead`);
  await visitor.submit('Redrive', {}, 'Gave 1 dead job back to emails.');
  await server.event({ kind: 'job', name: 'nobody' });
  expect(visitor.problems).toEqual([]);

  // Each request of that visit again, without the cookie: the page, its files, the reads and the change.
  expect([...requests.values()].map(({ method }) => method)).toContain('POST');
  for (const [name, { url: address, method, body }] of requests) {
    const headers = { origin: server.url, 'content-type': 'application/json', connection: 'close' };
    expect((await fetch(address, { method, body, headers })).status, name).toBe(403);
  }
}
