/** The HTTP and gRPC ports behind nginx: with its defaults, and with the configuration of the manual. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { root } from '../../support/processes.ts';
import { serversOfManual, startNginxWith } from '../../support/programs/nginx.ts';
import { findProgram } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { openPage, statusIn } from './browser.ts';

test('with the defaults and plain HTTP, the console works and foreign pages change nothing', async ({
  need,
  folder,
  startNode,
}) => {
  const program = need(await findProgram('nginx', 'nginx'));
  const page = await openPage(need(await findProgram('chromium', 'chromium')));
  const node = await startNode({ flags: ['--http-allowed-hosts', 'ottla.test'] });
  const port = await freePort();
  const nginx = await startNginxWith(
    { program, folder, port },
    `server {
      listen 127.0.0.1:${port};
      location /ottla/ { proxy_pass http://${node.at('http')}/; }
      location /shop { default_type text/html; return 200 shop; }
    }`,
  );
  onTestFinished(() => nginx.close());
  await using admin = new Admin({ bootstrapServers: node.bootstrap() });
  await admin.createTopics([{ name: 'orders' }]);
  const topic = '/ottla/api/v1/topics/orders';

  for (const host of ['127.0.0.1', 'shop.test']) {
    await page.goto(`http://${host}:${port}/shop`);
    expect(await statusIn(page, 'DELETE', `http://ottla.test:${port}${topic}`)).toBe(0);
  }
  expect(await statusIn(page, 'DELETE', topic), 'a foreign name that points at the proxy').toBe(403);

  await page.goto(`http://ottla.test:${port}/ottla/#/topics`);
  await page.getByRole('link', { name: 'orders' }).waitFor();
  expect(await statusIn(page, 'DELETE', topic)).toBe(204);
});

test("with the manual's configuration, a foreign name that points at the proxy reads nothing", async ({
  need,
  folder,
  startNode,
}) => {
  const program = need(await findProgram('nginx', 'nginx'));
  const page = await openPage(need(await findProgram('chromium', 'chromium')));
  // The name of the upstream is allowed, as it is on a node that does not listen on loopback.
  const node = await startNode({ flags: ['--http-allowed-hosts', 'ottla.test,ottla'] });
  const port = await freePort();
  const servers = serversOfManual([node.process.ports, node.process.ports], [port, await freePort(), await freePort()]);
  const nginx = await startNginxWith({ program, folder, port }, servers);
  onTestFinished(() => nginx.close());

  expect((await page.goto(`http://ottla.test:${port}/api/v1/topics`))?.status()).toBe(200);
  expect((await page.goto(`http://shop.test:${port}/api/v1/topics`))?.status()).toBe(403);
});

test("below a path, the manual's locations reach names with a slash", async ({ need, folder, startNode }) => {
  const program = need(await findProgram('nginx', 'nginx'));
  const page = await openPage(need(await findProgram('chromium', 'chromium')));
  const node = await startNode();
  const port = await freePort();
  const [locations] = /^location \/ottla\/[^`]+/m.exec(readFileSync(`${root}docs/operations/proxy.md`, 'utf8')) ?? [];
  const nginx = await startNginxWith(
    { program, folder, port },
    `upstream ottla { server ${node.at('http')}; }
    server {
      listen 127.0.0.1:${port};
      ${locations}
      location /short/ { proxy_pass http://ottla/; proxy_set_header Host $http_host; }
    }`,
  );
  onTestFinished(() => nginx.close());
  await using admin = new Admin({ bootstrapServers: node.bootstrap() });
  await admin.createTopics([{ name: 'orders' }]);
  await admin.setGroupOffsets('shop/billing', [{ topic: 'orders', partition: 0, offset: 0 }]);
  const url = `http://127.0.0.1:${port}`;
  const statusOf = async (path: string): Promise<number> => (await fetch(url + path)).status;

  const registered = await fetch(`${url}/ottla/subjects/shop%2Forder/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });

  expect(registered.status).toBe(200);
  for (const path of ['api/v1/groups/shop%2Fbilling', 'subjects/shop%2Forder/versions/1'])
    expect([await statusOf(`/ottla/${path}`), await statusOf(`/short/${path}`)], path).toEqual([200, 404]);
  expect(await (await fetch(`${url}/ottla/subjects?subjectPrefix=other`)).json()).toEqual([]);
  expect(await statusOf('/ottla/metrics')).toBe(404);
  await page.goto(`${url}/ottla#/groups`);
  await page.getByRole('link', { name: 'shop/billing' }).click();
  await page.getByRole('link', { name: 'orders' }).first().waitFor();
});

test("the manual's configuration carries large requests, events and gRPC streams", async ({
  need,
  folder,
  startCluster,
}) => {
  const program = need(await findProgram('nginx', 'nginx'));
  const port = await freePort();
  const ports = [port, await freePort(), await freePort()];
  const cluster = await startCluster({
    nodes: 1,
    brokers: 1,
    envOf: (id) => ({ OTTLA_GRPC_ADVERTISED_LISTENERS: `PLAINTEXT://127.0.0.1:${ports[id]}` }),
  });
  const nginx = await startNginxWith(
    { program, folder, port },
    serversOfManual(
      cluster.members.map((member) => member.ports),
      ports,
    ),
  );
  onTestFinished(() => nginx.close());
  const options = { bootstrapServers: `127.0.0.1:${ports[1]}` };
  await using admin = new Admin(options);
  await using producer = new Producer(options);
  await admin.createTopics([{ name: 'orders', partitions: 2 }]);
  const url = `http://127.0.0.1:${port}/api/v1/topics/orders`;
  const value = randomBytes(300_000).toString('hex');

  for (let count = 0; count < 10; count += 1) await producer.send({ topic: 'orders', partition: count % 2, value });
  const written = await fetch(`${url}/records`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${'t'.repeat(12_000)}` },
    body: JSON.stringify([{ value }, { value }, { value }]),
  });
  const events = await fetch(`${url}/events`);
  await producer.send({ topic: 'orders', value: 'newest' });
  let text = '';
  for await (const part of events.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part;
    if (text.includes('newest')) break;
  }

  expect(text).toContain('newest');
  expect([written.status, nginx.oversizedStreams()]).toEqual([200, 0]);
  expect((await fetch(`http://127.0.0.1:${port}/metrics`)).status).toBe(404);
});

// A proxy that restarts reconnects all its readers at once. Node's default backlog is 511, and Linux allows 4,096 by default.
test.runIf(process.platform === 'linux')(
  'the HTTP port of a busy node queues 900 connections',
  async ({ startNode }) => {
    const node = await startNode();
    process.kill(node.process.pid, 'SIGSTOP');
    const sockets = Array.from({ length: 900 }, () => connect(node.process.ports.http, '127.0.0.1'));
    try {
      await until('all connections are queued', () => sockets.every(({ readyState }) => readyState === 'open'));
    } finally {
      for (const socket of sockets) socket.destroy();
      process.kill(node.process.pid, 'SIGCONT');
    }
  },
);
