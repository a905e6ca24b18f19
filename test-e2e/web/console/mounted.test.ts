/** The console in an Express application, behind a proxy that ends TLS and replaces the host name. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as requestTo } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { initSecurity } from '@ottla/node';
import { expect, onTestFinished } from 'vitest';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { installed } from '../../support/programs/npm-packages.ts';
import { findProgram } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { launchBrowser, Visitor } from './browser.ts';

const host = 'shop.example.test';
const packages = { express: '5.3.0', compression: '1.8.2', helmet: '9.0.0' };

test('an administrator redrives a job and follows a key in the console under Express', async ({ need, folder }) => {
  need(await findProgram('chromium', 'chromium'));
  const program = fileURLToPath(new URL('express-shop.mjs', import.meta.url));
  const shop = spawn(process.execPath, [program, (await installed('e2e-express', packages)).folder]);
  endWithUs(shop);
  onTestFinished(() => void shop.kill('SIGKILL'));
  const output = gatherOutput(shop);
  await until('the shop listens', () => /^port \d+\n/m.test(output()) || shop.exitCode !== null);
  const port = Number(/^port (\d+)/m.exec(output())?.[1] ?? expect.fail(output()));
  const url = `https://${host}:${await startProxy(port, folder)}/admin/queues`;
  const browser = await launchBrowser(host);
  onTestFinished(() => browser.close());
  const visitor = await Visitor.at(browser, url);
  const { page } = visitor;

  expect((await page.goto(url))?.status()).toBe(403);
  await page.context().addCookies([{ name: 'user', value: 'admin', domain: host, path: '/' }]);
  await page.goto(`${url}/`);
  await visitor.sees(/checks passed/);

  await visitor.open('queues/emails?state=dead');
  await visitor.sees('the mailer is down');
  await visitor.submit('Redrive', {}, 'Gave 1 dead job back to emails.');
  await visitor.sees('No dead jobs');
  await until('the job has run', () => output().includes('sent to ada'));

  await visitor.open('topics/orders/key?key=ada');
  const [stream] = await Promise.all([page.waitForResponse(/\/key\/events/), visitor.press('Live')]);
  await visitor.sees('Waiting for records');
  await fetch(`http://127.0.0.1:${port}/admin/queues/api/v1/topics/orders/records`, {
    method: 'POST',
    headers: { cookie: 'user=admin', 'content-type': 'application/json' },
    body: '{"key":"ada","value":"a kettle"}',
  });
  await visitor.seesRows('records', [4], ['a kettle']);
  // Compression would hold the events back until the stream ends.
  expect([stream.status(), await stream.headerValue('content-encoding')]).toEqual([200, null]);
  expect(visitor.problems).toEqual([]);

  await page.context().addCookies([{ name: 'user', value: 'expired', domain: host, path: '/' }]);
  await page.getByRole('link', { name: 'Queues' }).first().click();
  await visitor.sees(/Your login has ended/);
  await page.reload();
  await visitor.sees('Log in to the shop');
  await page.context().addCookies([{ name: 'user', value: 'admin', domain: host, path: '/' }]);
  await visitor.open('topics/orders/key?key=ada');

  await Promise.all([page.waitForResponse(/\/key\/events/), visitor.press('Live')]);
  shop.kill('SIGTERM');
  await until('the shop exits while the page is open', () => shop.exitCode !== null);
  expect(shop.exitCode, output()).toBe(0);
});

/** Like nginx with its defaults, it sends its own `Host`. It keeps its connections to the application. Returns its port. */
async function startProxy(port: number, folder: string): Promise<number> {
  await initSecurity(join(folder, 'tls'), { nodes: new Map([[1, [host]]]) });
  const pem = readFileSync(join(folder, 'tls', 'node-1.pem'));
  const proxy = createServer({ key: pem, cert: pem }, (request, response) => {
    const { host: _replaced, ...headers } = request.headers;
    const upstream = requestTo({ host: '127.0.0.1', port, method: request.method, path: request.url, headers });
    upstream.on('error', () => response.destroy());
    upstream.on('response', (result) =>
      pipeline(result, response.writeHead(result.statusCode ?? 502, result.headers), () => undefined),
    );
    request.pipe(upstream);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close().closeAllConnections());
  return (proxy.address() as AddressInfo).port;
}
