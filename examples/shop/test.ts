/** Runs the shop as its own user, on three nodes with TLS, logins and ACLs: `npx tsx examples/shop/test.ts`. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { test } from 'node:test';
import { startCluster } from 'ottla';

await test('an order that is paid three times at once gets one receipt, which its page sees', async (context) => {
  const settings = { 'http.token.secrets': 'a1'.repeat(32) };
  const apply = new URL('cluster.yaml', import.meta.url);
  await using cluster = await startCluster({ brokers: 3, security: true, settings, apply });
  const client = await cluster.connect();
  await (await client.admin()).users.create('shop', 'the password of the shop');
  const env = {
    PORT: '0',
    OTTLA_BOOTSTRAP_SERVER: cluster.grpcBootstrap,
    OTTLA_HTTP_URL: client.httpUrls().join(),
    OTTLA_TLS_CA_FILE: `${cluster.security?.directory}/ca.pem`,
    OTTLA_SASL_USERNAME: 'shop',
    OTTLA_SASL_PASSWORD: 'the password of the shop',
  };
  const shop = fork(new URL('shop.ts', import.meta.url), { env, stdio: ['ignore', 'pipe', 'inherit', 'ipc'] });
  context.after(() => shop.kill('SIGKILL'));
  const printed = createInterface(shop.stdout as Readable)[Symbol.asyncIterator]();
  const url = String((await printed.next()).value);
  const post = async (path: string): Promise<string> => (await fetch(url + path, { method: 'POST' })).text();

  const id = await post('/orders');
  const events = `${client.httpUrls()[0]}/api/v1/topics/shop.orders/key/events?key=${id}`;
  const following = get(events, { ca: cluster.security?.ca, headers: { 'ottla-token': await post(`/token/${id}`) } });
  const [stream] = (await once(following, 'response')) as [IncomingMessage];
  const payments = await Promise.all([1, 2, 3].map(() => post(`/pay/${id}`)));

  assert.deepEqual(payments.sort(), ['nothing to pay', 'nothing to pay', 'paid']);
  let seen = '';
  for await (const chunk of stream) if ((seen += String(chunk)).includes('receipt sent')) break;
  assert.deepEqual(seen.match(/(?<=\\")[a-z ]+(?=\\")/g), ['placed', 'paid', 'receipt sent']);
  shop.kill();
  assert.deepEqual(await once(shop, 'exit'), [0, null]);
  assert.equal((await printed.next()).value, `receipt for ${id}`);
  assert.equal((await printed.next()).done, true);
});
