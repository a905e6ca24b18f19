/** An order is a key with events. Its payment and the job for its receipt commit together, and its page follows it live. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, Server } from 'node:net';
import { connect, consoleHandler } from 'ottla';
import { openDatabase } from './database.ts';
import { startConnectors, startEmbedded } from './embedded.ts';
import { runReport } from './report.ts';
import { type OrderEvent, startShipping } from './shipping.ts';

const port = Number(process.env['PORT'] ?? 3000);
const dataDir = process.env['DATA_DIR'] ?? 'ottla-data';
const urls = [`http://127.0.0.1:${port}`, `http://localhost:${port}`, ...(process.env['PUBLIC_URL']?.split(',') ?? [])];
if (!urls.every((url) => /^https?:\/\/./i.test(url.trim())))
  throw new Error('PUBLIC_URL needs a full address, such as https://shop.example.org');
const origins = urls.map((url) => new URL(url).origin);
const pool = process.env['PGHOST'] === undefined ? undefined : await openDatabase();
const node = process.env['OTTLA_BOOTSTRAP_SERVER'] === undefined ? await startEmbedded(dataDir, origins) : undefined;
const options = { transactions: { transactionalIdPrefix: 'shop-' } };
const client = await (node?.connect(options) ?? connect(options));
const orders = await client.keyedTopic<OrderEvent>('shop.orders');
const receipts = await client.queue<string>('shop.receipts');

// A job can run again after a crash. A real shop gives its mail service the id of the order, against duplicates.
receipts.work(
  async ({ data: id }) => {
    console.log(`receipt for ${id}`);
    await orders.update(id, () => [{ value: 'receipt sent' }], { id: 'receipt' });
  },
  { concurrency: 50 },
);

// If one of these fails for good, the unhandled rejection ends the process, and its manager restarts it.
if (pool !== undefined) await client.outbox({ pool });
await startShipping(client, orders, pool);
if (pool !== undefined && node !== undefined) await startConnectors(client);
if (pool !== undefined) void runReport(client, `${dataDir}/report`);

async function place(): Promise<string> {
  const id = randomUUID(); // Only its buyer knows it. A real shop also checks the session.
  await orders.append(id, [{ value: 'placed' }], { expected: null });
  return id;
}

function pay(id: string, country: string): Promise<string> {
  const payment = { value: 'paid', headers: { country } } as const;
  return client.transaction(async (transaction) => {
    const paid = await orders.update(id, (history) => (history.length === 1 ? [payment] : []), { transaction });
    if (paid === undefined) return 'nothing to pay';
    await receipts.add(id, { transaction });
    return 'paid';
  });
}

const script = readFileSync(new URL(import.meta.resolve('ottla/browser')), 'utf8');
const page = `<!doctype html><h1>…</h1><button>pay</button><script type="module">
  import { followKey } from '/ottla.js';
  const post = (path) => fetch(path, { method: 'POST' }).then((got) => (got.ok ? got.text() : Promise.reject(got.statusText)));
  const key = (location.hash ||= '#' + (await post('/orders'))).slice(1);
  document.querySelector('button').onclick = () => post('/pay/' + key).catch(alert);
  const order = { urls: ${JSON.stringify(client.httpUrls())}, topic: 'shop.orders', key, token: () => post('/token/' + key) };
  for await (const { value } of followKey(order)) document.querySelector('h1').textContent = JSON.parse(value);
</script>`;

async function respond(method = '', url = ''): Promise<[type: string, body: string]> {
  const [, action, id = '', country = 'PT'] = url.split('/');
  if (method === 'POST' && action === 'orders') return ['plain', await place()];
  if (method === 'POST' && action === 'pay') return ['plain', await pay(id, country)];
  if (action === 'token') return ['plain', (await client.keyToken('shop.orders', { key: id })).token];
  return action === 'ottla.js' ? ['javascript', script] : ['html', page];
}

// A real shop admits only its staff to the console. This one has no login, so the console's address is a secret.
const consolePath = `/console/${randomUUID()}`;
const serveConsole = node && consoleHandler(node, { path: consolePath, admit: () => true });

const server = createServer((request, response) => {
  // A foreign page could point its own name at 127.0.0.1.
  if (!urls.some((url) => new URL(url).hostname === request.headers.host?.replace(/:\d+$/, '')))
    return void response.writeHead(403).end('To use this host name, add it to PUBLIC_URL.');
  if (serveConsole !== undefined && request.url?.startsWith(consolePath)) return void serveConsole(request, response);
  respond(request.method, request.url).then(
    ([type, body]) => response.setHeader('content-type', `text/${type}; charset=utf-8`).end(body),
    (error: unknown) => {
      console.error(error);
      response.writeHead(500).end();
    },
  );
});
await once(server.listen(port, '127.0.0.1'), 'listening');

// `docker stop` kills a process after 10 seconds.
async function stop(): Promise<void> {
  if (!server.listening) return;
  setTimeout(() => server.closeIdleConnections(), 1_000).unref();
  setTimeout(() => server.closeAllConnections(), 2_000).unref();
  // Only stop listening: `server.close` would also drop new connections whose request is still on its way.
  await once(Server.prototype.close.call(server), 'close');
  await client.close('6s');
  await pool?.end();
  await node?.stop();
}
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void stop());

const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
console.log(node === undefined ? address : `${address}\n${address}${consolePath}`);
