/** PostgreSQL keeps its slot, but loses changes that the source has copied and not yet read from the log. */
import { deepStrictEqual, ok, rejects } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import type { Postgres } from '../../support/programs/postgres.ts';
import { itemsOf } from './advice.ts';
import { movedSource } from './fault-cases.ts';
import { Server } from './servers.ts';
import { type Cases, healing, Trial } from './trial.ts';

const items = 'create table FROM.items (id int primary key); insert into FROM.items select generate_series(1, 50)';
const filler = 'create table filler as select generate_series(1, 50000)';
const refusal = /lacks changes that were published.*Delete the connector's offsets/;

interface Scene extends ReturnType<typeof movedSource> {
  readonly trial: Trial;
  readonly server: Postgres;
  /** A stopped server with the present files of the first one. */
  readonly copy: () => Promise<Postgres>;
}

export const lostCopyCases: Cases = {
  'lost copy: a restore to a time before a later snapshot is refused, also after its log has grown': (outer) =>
    onOwnServer(outer, async ({ trial, server, source, moveTo, copy }) => {
      await addUncopiedItems(trial, source);
      await server.stop();
      const restored = await copy();
      await server.start();
      await trial.run('insert into FROM.items select generate_series(-500, 0)');
      await copyFirstRows(source);
      await restored.start();
      moveTo(restored.port);

      await rejects(source.start(), refusal);
      await restored.query(`insert into ${trial.from}.items values (-1000)`);
      await restored.query(filler);
      // A snapshot of the restored server must not hide the loss.
      await restored.query(
        `create table ${trial.from}.more (id int primary key); insert into ${trial.from}.more values (1)`,
      );
      await copyFirstRows(source);
      await source.start();
      await rejects(source.readUntil(Infinity), refusal);
    }),

  'lost copy: a promoted replica is refused only if it lacks a copied chunk': (outer) =>
    onOwnServer(outer, async ({ trial, server, source, moveTo, copy }) => {
      const hasState = (state: number): boolean => itemsOf(source).some(({ after }) => after?.['state'] === state);
      const failOver = async (replica: Postgres): Promise<void> => {
        replica.standBy();
        await replica.start();
        await replica.query('select pg_promote()');
        await replica.query(filler);
        moveTo(replica.port);
      };
      await addUncopiedItems(trial, source);
      await source.start();
      await trial.catchUp(source);
      await trial.run('alter table FROM.items add state int default 1');
      await source.readUntil(() => hasState(1));
      // These keep the reader of the log behind the copy.
      await trial.run('insert into FROM.marks select generate_series(100, 50000)');
      await trial.run('checkpoint');
      const lagging = await copy();
      await trial.run('update FROM.items set state = 2');
      await source.readUntil(() => hasState(2));
      await source.stop();
      ok(source.records.length < 40_000, 'the source has not read the update from the log');
      await server.stop();

      await failOver(lagging);
      await rejects(source.start(), refusal);
      await failOver(await copy());
      await source.start();
      await source.readUntil(() => itemsOf(source).some(({ op }) => op === 'u'));
    }),

  'lost copy: a crash that loses only other asynchronous commits is accepted, and no new change is skipped': (outer) =>
    onOwnServer(outer, async ({ trial, server, source }) => {
      await addUncopiedItems(trial, source);
      await trial.run('create table other (id int)');
      // This process would flush the commit.
      const [{ pid } = {}] = await trial.run("select pid from pg_stat_activity where backend_type = 'walwriter'");
      process.kill(Number(pid), 'SIGSTOP');
      try {
        await trial.run('set synchronous_commit = off; insert into other select generate_series(1, 5000)');
        await copyFirstRows(source);
      } finally {
        const crashed = server.crash();
        process.kill(Number(pid), 'SIGKILL');
        await crashed;
      }
      await server.start();
      deepStrictEqual(await trial.run('select from other limit 1'), []);

      await trial.run('insert into FROM.items values (0)');
      await source.start();
      await trial.run(filler);
      await trial.catchUp(source);

      deepStrictEqual([itemsOf(source).length, source.warnings], [51, []]);
      ok(!JSON.stringify(source.positions).includes('copied_at'), 'the offset forgets a copy that it has passed');
    }),
};

/** A start adds the table to the publication. */
async function addUncopiedItems(trial: Trial, source: SourceHarness): Promise<void> {
  await source.stop();
  await trial.run(items);
  await source.start();
  await source.stop();
}

async function copyFirstRows(source: SourceHarness): Promise<void> {
  await source.start();
  await source.readUntil(source.records.length + 1);
  await source.stop();
}

/** The source has started, and follows the table `marks`. */
async function onOwnServer(outer: Trial, run: (scene: Scene) => Promise<void>): Promise<void> {
  const server = await (outer.server.process as Postgres).another();
  const servers = [server];
  const copy = async (): Promise<Postgres> => {
    const copied = await server.copied();
    servers.push(copied);
    return copied;
  };
  try {
    const trial = await Trial.begun(new Server('postgres', server));
    const config = { ...healing, 'max.batch.size': '10', 'snapshot.auto.rows.per.second': '1000000' };
    const { source, moveTo } = movedSource(trial, config);
    await trial.run('create table FROM.marks (id int primary key)');
    try {
      await source.start();
      await trial.catchUp(source);
      await run({ trial, server, source, moveTo, copy });
    } finally {
      await source.stop();
    }
  } finally {
    await Promise.all(servers.map((one) => one.close()));
  }
}
