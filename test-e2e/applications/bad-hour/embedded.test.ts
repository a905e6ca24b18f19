/** The same shop with its one command, on a node in its own process. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import { test } from '../../support/test.ts';
import { badCountry } from './buyers.ts';
import { Service, type Warning } from './stage.ts';

test('the shop runs without a database', ({ folder }) => sellOne({ DATA_DIR: folder }, () => Promise.resolve()));

test('the shop keeps its report in a database', async ({ folder, need }) => {
  const postgres = await Postgres.started(need(findPostgres()), ['wal_level=logical']);
  try {
    await postgres.query(readFileSync(`${root}examples/shop/schema.sql`, 'utf8'));
    await sellOne({ DATA_DIR: folder, ...postgres.env, PGPASSWORD: 'not checked' }, () =>
      expect.poll(() => postgres.query('select * from report'), patience).toEqual([{ country: 'CZ', sales: '1' }]),
    );
  } finally {
    await postgres.close();
  }
});

const patience = { timeout: 40_000 };

/** Pays a good order and a bad one, and finds both in the mounted console. */
async function sellOne(env: Readonly<Record<string, string>>, check: () => Promise<void>): Promise<void> {
  const warnings: Warning[] = [];
  const parameters = ['--import', 'tsx', 'examples/shop/shop.ts'];
  const shop = new Service('shop', { folder: root, parameters, env: { ...env, PORT: '0' } }, warnings);
  await shop.start();
  try {
    const call = async (method: string, path: string): Promise<string> =>
      (await fetch(`${shop.url}${path}`, { method })).text();
    const recordsOf = (topic: string): Promise<string> => call('GET', `/console/api/v1/topics/${topic}/browse`);

    for (const country of ['CZ', badCountry])
      expect(await call('POST', `/pay/${await call('POST', '/orders')}/${country}`)).toBe('paid');

    expect(await call('POST', '/token/an-order')).not.toBe('');
    await expect.poll(() => recordsOf('shop.orders'), patience).toContain('shipped');
    await expect.poll(() => recordsOf('shop.orders.dead'), patience).toContain(badCountry);
    await check();
  } finally {
    expect.soft(await shop.stop(), 'the exit of the shop').toBe('0');
    // The connectors print their progress.
    expect.soft(warnings.filter(({ text }) => !text.includes(badCountry) && !text.includes('records/s'))).toEqual([]);
  }
}
