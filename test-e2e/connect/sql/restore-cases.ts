/** A restored MySQL or MariaDB uses the names of its log files again. The source must tell that from a restart. */
import { deepStrictEqual, ok, rejects } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import type { MySql } from '../../support/programs/mysql.ts';
import { until } from '../../support/wait.ts';
import { itemsOf } from './advice.ts';
import { Server } from './servers.ts';
import { type Cases, healing, Trial } from './trial.ts';

const items = 'create table FROM.items (id int primary key, text text); insert into FROM.items (id) values (1)';

export const mysqlRestoreCases: Cases = {
  'restore: a log that has passed the stored position is refused, and a new snapshot mends the topic': (outer) =>
    onOwnServer(outer, async (trial, server) => {
      const sweeping = { 'snapshot.vanished.keys': 'delete' };
      const following = await trial.withMarks(items);
      const restore = server.backUp();
      await trial.run('flush binary logs; insert into FROM.items (id) values (2)');
      await following.readUntil(() => idsOf(following).includes(2));
      await following.stop();
      // These two have only copied the table, and have read nothing from the log.
      const copying = trial.source();
      const automatic = trial.source({ ...sweeping, 'snapshot.mode': 'when_needed' });
      for (const source of [copying, automatic]) {
        await source.start();
        await source.readUntil(3);
        await source.stop();
      }
      await trial.until('the next second has begun', `select 1 where unix_timestamp() > ${Date.now() / 1_000}`);

      await restore();
      await trial.run("insert into FROM.items values (3, repeat('x', 5000))");

      for (const source of [following, copying])
        await rejects(source.start(), /was created again .* as after a restore\. Delete the connector's offsets/);
      const reset = trial.source(sweeping);
      reset.records.push(...following.records);
      for (const source of [reset, automatic]) {
        await source.start();
        await trial.catchUp(source);
        await source.stop();
        const deleted = itemsOf(source).flatMap(({ op, before }) => (op === 'd' ? [before?.['id']] : []));
        deepStrictEqual([deleted, idsOf(source).slice(2)], [[2], [1, 3]]);
      }
    }),

  'restore: a log that ends before a partly published transaction is refused': (outer) =>
    onOwnServer(outer, async (trial, server) => {
      const source = await trial.withMarks(items, { 'max.batch.size': '10' });
      const restore = server.backUp();
      await trial.run(`insert into FROM.items select n, repeat('x', 500) from ${trial.server.numbers(2, 500)}`);
      await source.readUntil(10);
      await source.stop();
      ok(source.records.length < 500, 'the source has stopped inside the transaction');

      await restore();

      await rejects(source.start(), /ends before the stored position/);
    }),

  'restore: a log that ends between the stored position and a later snapshot is refused': (outer) =>
    onOwnServer(outer, async (trial, server) => {
      const source = await trial.withMarks('');
      await source.stop();
      await trial.run(items);
      const restore = server.backUp();
      await trial.run('insert into FROM.items (id) values (2)');
      await source.start();
      await source.readUntil(() => idsOf(source).includes(2));
      await source.stop();

      await restore();

      await rejects(source.start(), /lacks changes that a snapshot has published/);
    }),

  'restore: a log that ends between the stored position and a copied chunk is refused': (outer) =>
    onOwnServer(outer, async (trial, server) => {
      const rows = `${items}; insert into FROM.items (id) select n from ${trial.server.numbers(2, 50)}`;
      const source = await trial.withMarks(rows, {
        ...healing,
        'max.batch.size': '10',
        'snapshot.auto.rows.per.second': '1000000',
      });
      const hasState = (state: number): boolean => itemsOf(source).some(({ after }) => after?.['state'] === state);
      await trial.run('alter table FROM.items add state int default 1');
      await source.readUntil(() => hasState(1));
      // These keep the reader of the log behind the copy.
      for (let id = 100; id < 200; id += 1) await trial.run(`insert into FROM.marks values (${id})`);
      const restore = server.backUp();
      await trial.run('update FROM.items set state = 2');
      await source.readUntil(() => hasState(2));
      await source.stop();

      await restore();

      await rejects(source.start(), /lacks changes that a snapshot has published/);
    }),

  'restore: a restart, a crash, a purge, a complete backup and an older or edited offset raise no alarm': (outer) =>
    onOwnServer(outer, async (trial, server) => {
      const source = await trial.withMarks(items);
      const stored = (): Record<string, unknown> => source.positions.find(({ offset }) => offset?.['file'])!.offset!;
      const files = async (): Promise<unknown[]> => (await trial.run('show binary logs')).map((row) => row['Log_name']);
      const events = [
        () => server.restart([]),
        () => server.crash().then(() => server.start()),
        () =>
          until('the older files are removed', async () => {
            await trial.run(`purge binary logs to '${String(stored()['file'])}'`);
            return (await files())[0] === stored()['file'];
          }),
        () => server.backUp()(),
        async () => delete stored()['file_id'],
        async () => {
          await trial.run('flush binary logs');
          Object.assign(stored(), { file: (await files()).at(-1), pos: 4, changes: 0 });
        },
      ];

      for (const [index, event] of events.entries()) {
        await source.stop();
        await event();
        await trial.run(`insert into FROM.items (id) values (${index + 2})`);
        await source.start();
        await trial.catchUp(source);
        deepStrictEqual(String(stored()['file_id']).split('@')[0], stored()['file']);
      }

      deepStrictEqual(idsOf(source), [1, 2, 3, 4, 5, 6, 7]);
    }),
};

async function onOwnServer(outer: Trial, run: (trial: Trial, server: MySql) => Promise<void>): Promise<void> {
  const server = await (outer.server.process as MySql).another([]);
  try {
    const trial = await Trial.begun(new Server(outer.server.system, server));
    await run(trial, server).finally(() => trial.end());
  } finally {
    await server.close();
  }
}

function idsOf(source: SourceHarness): unknown[] {
  return itemsOf(source).flatMap(({ after }) => (after === null ? [] : [after['id']]));
}
