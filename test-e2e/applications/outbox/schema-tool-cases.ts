/** Tools that make a database match an application's models. With the settings of the guide, they leave the outbox alone. */
import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, runToEnd } from '../../support/processes.ts';
import { installedDrizzleKit, loadFromOrms, openMikroOrm } from './orms.ts';
import type { Cases, Trial } from './stage.ts';

export const schemaToolCases: Cases = {
  'MikroORM drops the outbox, unless it has the setting of the guide': async (trial) => {
    const update = async (options: object): Promise<void> =>
      (await openMikroOrm(trial, { clientUrl: trial.urlOf(), ...options })).schema.update();
    expectInGuide("schemaGenerator: { ignoreSchema: ['ottla'] }");

    await expectKept(trial, () => update({ schemaGenerator: { ignoreSchema: ['ottla'] } }));
    await update({});

    deepEqual(await outboxTables(trial), []);
  },

  'drizzle-kit asks to drop the outbox, unless it has the setting of the guide': async (trial) => {
    const setting = "schemaFilter: ['public']";
    expectInGuide(setting);

    await expectKept(trial, () => pushWithDrizzleKit(trial, setting));

    await rejects(pushWithDrizzleKit(trial, ''), /Confirm data loss.*ottla\.outbox/);
  },

  "TypeORM's synchronize keeps the outbox": async (trial) => {
    const { DataSource, EntitySchema } = await loadFromOrms('typeorm');
    const entities = [new EntitySchema({ name: 'orders', columns: { id: { type: 'int', primary: true } } })];
    const source = new DataSource({ type: 'postgres', url: trial.urlOf(), entities, synchronize: true });

    await expectKept(trial, async () => (await source.initialize()).destroy());
  },

  "Sequelize's sync keeps the outbox": async (trial) => {
    const { Sequelize } = await loadFromOrms('sequelize');
    const sequelize = new Sequelize(trial.urlOf(), { logging: false });
    trial.atEnd(() => sequelize.close());
    sequelize.define('order', {});

    await expectKept(trial, () => sequelize.sync({ force: true }).then(() => sequelize.sync({ alter: true })));
  },
};

/** `synchronize` must create the table `orders`, and keep a row that waits in the outbox. */
async function expectKept(trial: Trial, synchronize: () => Promise<unknown>): Promise<void> {
  const client = await trial.connect();
  const outbox = await client.outbox({ pool: trial.pool, relay: false });
  const queue = await client.queue(trial.name);
  await trial.commit((db) => queue.add(1, { db }));
  await outbox.close(0);

  await synchronize();

  await trial.pool.query('select from orders');
  deepEqual(await outboxTables(trial), ['outbox', 'outbox_identity']);
  equal(await trial.rowCount(), 1);
}

async function pushWithDrizzleKit(trial: Trial, setting: string): Promise<void> {
  const { folder } = await installedDrizzleKit();
  const schema = `import { integer, pgTable } from 'drizzle-orm/pg-core';
    export const orders = pgTable('orders', { id: integer().primaryKey() });`;
  const config = `export default {
    dialect: 'postgresql', schema: './schema.ts', dbCredentials: { url: '${trial.urlOf()}' }, ${setting}
  };`;
  writeFileSync(join(folder, 'schema.ts'), schema);
  writeFileSync(join(folder, 'drizzle.config.ts'), config);
  const command = [process.execPath, 'node_modules/.bin/drizzle-kit', 'push'];
  const { code, stdout, stderr } = await runToEnd(command, { cwd: folder, timeoutMs: 300_000 });
  equal(code, 0, stdout + stderr);
}

function expectInGuide(setting: string): void {
  ok(readFileSync(`${root}docs/guides/outbox.md`, 'utf8').includes(setting), `the guide has no ${setting}`);
}

async function outboxTables(trial: Trial): Promise<string[]> {
  const { rows } = await trial.pool.query("select tablename from pg_tables where schemaname = 'ottla' order by 1");
  return rows.map(({ tablename }) => tablename);
}
