/** The same shop with its one command, on a node in its own process. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import { test } from '../../support/test.ts';
import { badCountry } from './buyers.ts';
import { Service, type Warning } from './stage.ts';

test('the shop runs without a database', async ({ folder }) => {
  await withShop({ DATA_DIR: folder, PUBLIC_URL: 'https://shop.example.org' }, async (shop) => {
    await sellOne(shop);
    const statusAt = async (host: string, path: string): Promise<number | undefined> => {
      const [response] = (await once(get(`${shop.url}${path}`, { headers: { host } }), 'response')) as [
        IncomingMessage,
      ];
      return response.resume().statusCode;
    };
    // As after DNS rebinding.
    for (const path of [`${shop.path}/api/v1/topics`, '/token/an-order'])
      expect(await statusAt('localhost.example.org', path), path).toBe(403);
    // As behind a proxy.
    expect(await statusAt('shop.example.org', '/token/an-order')).toBe(200);
    // By default, nginx sends the shop's own address as the host, so a visitor looks like a local user.
    for (const path of ['/console/api/v1/topics', '/console/a-guess/api/v1/topics'])
      expect(await (await fetch(`${shop.url}${path}`)).text(), path).not.toContain('shop.receipts');
  });
});

test.for(['shop.example.org', 'localhost:8080', 'https://shop.example.org,shop.example.com'])(
  'the shop names the cause if its public address is %s',
  async (address, { folder }) => {
    const shop = shopWith({ DATA_DIR: folder, PUBLIC_URL: address }, []);
    try {
      await expect(shop.start()).rejects.toThrow('Error: PUBLIC_URL needs a full address');
    } finally {
      await shop.kill();
    }
  },
);

test('the shop keeps its report in a database, also after a kill', async ({ folder, need }) => {
  const postgres = await Postgres.started(need(findPostgres()), ['wal_level=logical']);
  const env = { DATA_DIR: folder, ...postgres.env, PGPASSWORD: 'not checked' };
  const reportHas = (sales: string): Promise<void> =>
    expect.poll(() => postgres.query('select * from report'), patience).toEqual([{ country: 'CZ', sales }]);
  try {
    await postgres.query(readFileSync(`${root}examples/shop/schema.sql`, 'utf8'));
    await withShop(env, async (shop) => {
      await sellOne(shop);
      await reportHas('1');
      await shop.kill();
      await shop.start();
      await sellOne(shop);
      await reportHas('2');
    });
    await postgres.query(`select pg_drop_replication_slot('ottla_capture')`);
  } finally {
    await postgres.close();
  }
});

test('the shop waits for a database that is down at its start', async ({ folder, need }) => {
  const postgres = await Postgres.started(need(findPostgres()), ['wal_level=logical']);
  const warnings: Warning[] = [];
  const shop = shopWith({ DATA_DIR: folder, ...postgres.env, PGPASSWORD: 'not checked' }, warnings);
  try {
    await postgres.query(readFileSync(`${root}examples/shop/schema.sql`, 'utf8'));
    await postgres.stop();
    const starting = shop.start();
    await expect.poll(() => warnings[0]?.text, patience).toContain('waiting for the database: connect ECONNREFUSED');
    await postgres.start();
    await starting;
    expect(await shop.stop()).toBe('0');
  } finally {
    await shop.kill();
    await postgres.close();
  }
});

test('the shop exits if its connectors fail', async ({ folder, need }) => {
  const postgres = await Postgres.started(need(findPostgres()), ['wal_level=replica']);
  const warnings: Warning[] = [];
  const shop = shopWith({ DATA_DIR: folder, ...postgres.env, PGPASSWORD: 'not checked' }, warnings);
  try {
    await postgres.query(readFileSync(`${root}examples/shop/schema.sql`, 'utf8'));
    // It may exit before it is ready.
    await shop.start().catch(() => undefined);
    await expect.poll(() => shop.pid, patience).toBeUndefined();
    expect(await shop.stop()).toBe('1');
    expect(warnings.map(({ text }) => text).join('\n')).toContain('wal_level');
  } finally {
    await shop.kill();
    await postgres.close();
  }
});

const patience = { timeout: 90_000 };

type Variables = Readonly<Record<string, string>>;

function shopWith(env: Variables, warnings: Warning[]): Service {
  const parameters = ['--import', 'tsx', 'examples/shop/shop.ts'];
  return new Service('shop', { folder: root, parameters, env: { ...env, PORT: '0' } }, warnings);
}

async function withShop(env: Variables, use: (shop: Service) => Promise<void>): Promise<void> {
  const warnings: Warning[] = [];
  const shop = shopWith(env, warnings);
  await shop.start();
  try {
    await use(shop);
  } finally {
    expect.soft(await shop.stop(), 'the exit of the shop').toBe('0');
    expect.soft(warnings.filter(({ text }) => !text.includes(badCountry))).toEqual([]);
  }
}

/** Pays a good order and a bad one, and finds both in the mounted console. */
async function sellOne(shop: Service): Promise<void> {
  const call = async (method: string, path: string): Promise<string> =>
    (await fetch(`${shop.url}${path}`, { method })).text();
  const recordsOf = (topic: string): Promise<string> => call('GET', `${shop.path}/api/v1/topics/${topic}/browse`);

  for (const country of ['CZ', badCountry])
    expect(await call('POST', `/pay/${await call('POST', '/orders')}/${country}`)).toBe('paid');

  expect(await call('POST', '/token/an-order')).not.toBe('');
  await expect.poll(() => recordsOf('shop.orders'), patience).toContain('shipped');
  await expect.poll(() => recordsOf('shop.orders.dead'), patience).toContain(badCountry);
}
