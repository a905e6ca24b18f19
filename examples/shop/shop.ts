/** An order is a key with events. Its payment and the job for its receipt commit together, and its page follows it live. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'ottla';

const client = await connect({ transactions: { transactionalIdPrefix: 'shop-' } });
const orders = await client.keyedTopic<'placed' | 'paid' | 'receipt sent'>('shop.orders');
const receipts = await client.queue<string>('shop.receipts');

// A job can run again after a crash. A real shop gives its mail service the id of the order, against duplicates.
receipts.work(async ({ data: id }) => {
  console.log(`receipt for ${id}`);
  await orders.update(id, (history) => (history.at(-1)?.value === 'paid' ? [{ value: 'receipt sent' }] : []));
});

async function place(): Promise<string> {
  const id = randomUUID(); // Only its buyer knows it. A real shop also checks the session.
  await orders.append(id, [{ value: 'placed' }], { expected: null });
  return id;
}

function pay(id: string): Promise<string> {
  return client.transaction(async (transaction) => {
    const paid = await orders.update(id, (history) => (history.length === 1 ? [{ value: 'paid' }] : []), {
      transaction,
    });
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
  const [, action, id = ''] = url.split('/');
  if (method === 'POST' && action === 'orders') return ['plain', await place()];
  if (method === 'POST' && action === 'pay') return ['plain', await pay(id)];
  if (action === 'token') return ['plain', (await client.keyToken('shop.orders', { key: id })).token];
  return action === 'ottla.js' ? ['javascript', script] : ['html', page];
}

const server = createServer((request, response) => {
  respond(request.method, request.url).then(
    ([type, body]) => response.setHeader('content-type', `text/${type}; charset=utf-8`).end(body),
    (error: unknown) => {
      console.error(error);
      response.writeHead(500).end();
    },
  );
});
await once(server.listen(Number(process.env['PORT'] ?? 3000), '127.0.0.1'), 'listening');
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => server.close(() => client.close()));
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
