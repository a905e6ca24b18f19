/** While a commit waits for a synchronous standby, PostgreSQL's log has the transaction, and queries do not see it yet. */
import { deepStrictEqual } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import type { Postgres } from '../../support/programs/postgres.ts';
import { until } from '../../support/wait.ts';
import { expectNamed, itemsOf } from './advice.ts';
import { Server } from './servers.ts';
import { type Cases, Trial } from './trial.ts';

export const unseenCommitCases: Cases = {
  'unseen commit: a row with a new key keeps its large value': (outer) =>
    withUnseenUpdate(outer, async (trial, source, release) => {
      const waiting = `select from pg_stat_activity where query like 'select from pg_locks%' and state = 'idle'
        and query_start > (select query_start from pg_stat_activity where wait_event = 'SyncRep')`;
      const hasMetUpdate = async (): Promise<boolean> => hasUpdate(source) || (await trial.run(waiting)).length > 0;

      await Promise.all([
        source.readUntil(() => hasUpdate(source)),
        until('the source has met the update', hasMetUpdate).then(release),
      ]);

      await trial.deliver(source, await trial.sink());
      await trial.expectEqual('items');
      deepStrictEqual(source.warnings, []);
    }),

  'unseen commit: the source goes on after a while, and names the table': (outer) =>
    withUnseenUpdate(outer, async (trial, source, release) => {
      await source.readUntil(() => hasUpdate(source));
      await release();

      await expectNamed(trial, source, /large values/);
    }),
};

function hasUpdate(source: SourceHarness): boolean {
  return itemsOf(source).some(({ after }) => after?.['id'] === 2);
}

async function withUnseenUpdate(
  outer: Trial,
  run: (trial: Trial, source: SourceHarness, release: () => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const server = await (outer.server.process as Postgres).another();
  const trial = await Trial.begun(new Server('postgres', server));
  try {
    await trial.run('alter system set synchronous_commit = local');
    await trial.run('alter system set synchronous_standby_names = absent');
    await server.stop();
    await server.start();
    const source = await trial.withMarks(`create table FROM.items (id int primary key, text text);
      insert into FROM.items select 1, string_agg(md5(n::text), '') from generate_series(1, 2000) n`);
    const update = Promise.allSettled([trial.run('set synchronous_commit = on; update FROM.items set id = 2')]);
    const committing = "from pg_stat_activity where wait_event = 'SyncRep'";
    await trial.until('the commit waits', `select ${committing}`);
    await run(trial, source, () => trial.run(`select pg_cancel_backend(pid) ${committing}`).then(() => update));
  } finally {
    await trial.end().finally(() => server.close());
  }
}
