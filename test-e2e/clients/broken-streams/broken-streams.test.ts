/** Applications notice neither the limits of a proxy nor the expiry of their tokens. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Client, connect } from '@ottla/client';
import { expect } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { type Nginx, startNginx } from '../../support/programs/nginx.ts';
import { findProgram } from '../../support/requirements.ts';
import { test as base } from '../../support/test.ts';
import { loads } from './loads.ts';

const test = base.extend<{ behindNginx: (directives?: string) => Promise<{ client: Client; nginx: Nginx }> }>({
  behindNginx: async ({ need, folder, startNode }, use) => {
    const program = need(await findProgram('nginx', 'nginx'));
    const opened: { close(): Promise<void> }[] = [];
    await use(async (directives = '') => {
      const port = await freePort();
      const node = await startNode({ flags: ['--grpc-advertised-listeners', `PLAINTEXT://127.0.0.1:${port}`] });
      const nginx = await startNginx({ program, folder, port, upstream: node.at('grpc'), directives });
      opened.push(nginx);
      const client = await connect({ bootstrapServers: `127.0.0.1:${port}` });
      opened.push(client);
      return { client, nginx };
    });
    for (const one of opened.reverse()) await one.close();
  },
});

for (const [name, load] of Object.entries(loads)) {
  test(`behind nginx with its defaults: ${name}`, async ({ behindNginx }) => {
    const { client, nginx } = await behindNginx();

    await load(client, (rounds) => rounds < 10);

    console.log(`${name}: nginx reset ${nginx.oversizedStreams()} streams`);
  });

  test(`across the expiry of tokens: ${name}`, async ({ folder, startNode }) => {
    const { publicKey, privateKey } = generateKeyPairSync('ed25519');
    const keysFile = join(folder, 'keys.json');
    writeFileSync(keysFile, JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
    const node = await startNode({
      env: {
        OTTLA_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
        OTTLA_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL: pathToFileURL(keysFile).href,
        OTTLA_SASL_OAUTHBEARER_EXPECTED_ISSUER: 'issuer',
        OTTLA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE: 'ottla',
      },
    });
    let tokens = 0;
    const token = (): string => {
      tokens += 1;
      const claims = { iss: 'issuer', aud: 'ottla', sub: 'service', exp: Date.now() / 1000 + 3 };
      const parts = [{ alg: 'EdDSA' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
      return [...parts, sign(null, Buffer.from(parts.join('.')), privateKey).toString('base64url')].join('.');
    };
    await using client = await connect({ bootstrapServers: node.bootstrap(), sasl: { token } });

    await load(client, () => tokens < 5);
  });
}

test('a request above the limit of nginx fails with advice, and following it helps', async ({ behindNginx }) => {
  const send = async (directives: string): Promise<unknown> => {
    const { client } = await behindNginx(directives);
    await (await client.admin()).createTopics([
      { name: 'large', partitions: 1, configs: { 'max.message.bytes': '3000000' } },
    ]);
    const producer = await client.producer({ maxRequestSize: '3MB', retries: 3 });
    return producer.send({ topic: 'large', value: 'x'.repeat(2_000_000) });
  };

  await expect(send('')).rejects.toThrow('client_max_body_size 0');
  await expect(send('client_max_body_size 0;')).resolves.toMatchObject({ offset: 0 });
});

test('behind nginx, a worker that returns 120 MB of results as fast as it can loses no lock', async ({
  behindNginx,
}) => {
  const { client, nginx } = await behindNginx();
  const queue = await client.queue<number>('jobs', { keepResults: '1h' });
  await queue.addMany(Array.from({ length: 2_000 }, (_, data) => ({ data })));
  const attempts: number[] = [];
  const errors: string[] = [];

  await queue
    .work(({ attempt }) => String(attempts.push(attempt)).padEnd(60_000), {
      concurrency: 50,
      onError: (error, job) => job !== undefined && errors.push(String(error)),
    })
    .untilEmpty();

  console.log(`nginx reset ${nginx.oversizedStreams()} streams`);
  expect(errors).toEqual([]);
  expect(attempts).toEqual(Array(2_000).fill(1));
});
