/** One table's topic is lost or compacted, or its sink cannot follow. The other tables go on, and the advice is followed. */
import { deepStrictEqual, match, strictEqual } from 'node:assert';
import { readdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/wait.ts';
import { withPipeline } from './pipeline.ts';
import type { Cases, Trial } from './trial.ts';

const createTables = (trial: Trial): Promise<unknown> =>
  trial.run(`create table FROM.items (id int primary key, n int); create table FROM.others (id int primary key);
    insert into FROM.items select n, 20200101 from ${trial.server.numbers(1, 17)}; insert into FROM.others values (1)`);

export const pipelineCases: Cases = {
  'pipeline: a replaced topic reverts no row, and both connectors name it': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const { admin } = pipeline;
      const topic = pipeline.topicOf('items');
      await createTables(trial);
      await pipeline.start(
        { 'snapshot.auto': 'false', 'topic.creation.default.partitions': '2' },
        { 'tasks.max': '2' },
      );
      await pipeline.untilEqual('items', 'others');
      const { id: point } = await admin.storage.backUp();
      await trial.run('update FROM.items set n = 2 where id <= 10; delete from FROM.items where id > 12');
      await pipeline.untilEqual('items');

      await admin.storage.restoreTopic(topic, { point, replace: true, groups: !trial.server.isPostgres });

      const ofSource = await pipeline.untilNamed(/may lack changes of .*items/);
      await trial.run('insert into FROM.items values (20, 1), (21, 1), (22, 1), (23, 1)');
      await pipeline.untilEqual('items');
      await pipeline.worker.rest('POST', '/connectors/out/restart');
      match(await pipeline.follow(ofSource), /copied 16 rows, deleted 5 vanished keys/);
      await pipeline.follow(await pipeline.untilNamed(/the sink may have written records that it now lacks/));
      await pipeline.untilEqual('items');
      await pipeline.untilClean();
      const roles = async (): Promise<string[]> =>
        (await admin.uses.list([topic])).uses.map(({ name, role }) => `${name} ${role}`).sort();
      deepStrictEqual(await roles(), [`connect/${trial.from} writes`, 'connect/out reads']);
      await pipeline.worker.rest('DELETE', '/connectors/out');
      deepStrictEqual(await roles(), [`connect/${trial.from} writes`]);
    }),

  'pipeline: a snapshot deletes no key while a second source writes its topic': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const { uses } = pipeline.admin;
      const second = { kind: 'connector', name: 'connect/second' } as const;
      const command = `ottla connect snapshot ${trial.from} ${trial.from}.items`;
      await createTables(trial);
      await pipeline.start({ 'snapshot.auto': 'false', 'skipped.operations': 't' });
      await pipeline.untilEqual('items');
      // The topic keeps key 17, as if the second source had written it.
      await trial.run(`truncate FROM.items; insert into FROM.items select n, 1 from ${trial.server.numbers(1, 16)}`);
      await pipeline.writeStray(pipeline.topicOf('items'));
      await uses.declare({ ...second, topics: [{ topic: pipeline.topicOf('items'), role: 'writes' }] });

      match(await pipeline.follow(command, 2), /lacks 1 key .* connector connect\/second, which also writes/);

      await uses.withdraw(second);
      match(await pipeline.follow(command), /deleted 1 vanished key/);
    }),

  'pipeline: a deleted topic returns with all rows, and holds up no other table': (trial) =>
    withPipeline(trial, async (pipeline) => {
      await createTables(trial);
      await pipeline.start();
      await pipeline.untilEqual('items', 'others');
      await trial.run('delete from TO.items');

      await pipeline.admin.deleteTopics([pipeline.topicOf('items')]);
      await trial.run('update FROM.items set n = 2 where id = 1; insert into FROM.others values (2)');

      await pipeline.untilEqual('others', 'items');
    }),

  'pipeline: a table is rebuilt from the beginning of its topic, without its source': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const topic = pipeline.topicOf('items');
      const command = `ottla connect rebuild out ${topic}`;
      await createTables(trial);
      await pipeline.start();
      await pipeline.untilEqual('items');
      await trial.run('update FROM.items set n = 2 where id <= 10; delete from FROM.items where id > 12');
      await pipeline.untilEqual('items');
      await pipeline.worker.rest('DELETE', `/connectors/${trial.from}`);
      await trial.run('delete from TO.items where id < 5; insert into TO.items values (99, 1)');

      match(await pipeline.follow(`${command} --execute`, 1), /give --from-beginning/);
      await pipeline.follow(`${command} --from-beginning --execute`);

      await pipeline.untilEqual('items');
      await pipeline.admin.deleteRecords({ topic, partition: 0 }, 1);
      match(await pipeline.follow(`${command} --from-beginning`), /has deleted its first records/);
    }),

  'pipeline: a restore that waits for its objects holds up no other table': (trial) =>
    withPipeline(trial, async (pipeline, bucket) => {
      const { admin, worker } = pipeline;
      const topic = pipeline.topicOf('items');
      const idOf = async (): Promise<string | undefined> =>
        (await admin.listTopics()).find(({ name }) => name === topic)?.topicId;
      await createTables(trial);
      await pipeline.start();
      await pipeline.untilEqual('items', 'others');
      await worker.rest('PUT', `/connectors/${trial.from}/pause`);
      await worker.untilState(trial.from, 'PAUSED');
      const { id: point } = await admin.storage.backUp();
      const topicId = String(await idOf());
      const objects = readdirSync(bucket, { recursive: true, encoding: 'utf8' })
        .map((name) => join(bucket, name))
        .filter((path) => path.includes(topicId) && !path.includes('manifests') && statSync(path).isFile());
      await admin.deleteTopics([topic]);
      for (const [index, path] of objects.entries()) renameSync(path, `${bucket}.${index}`);
      const meanwhile = async (): Promise<void> => {
        await until('the restore has begun', async () => (await idOf()) !== undefined, 120_000);
        await worker.rest('PUT', `/connectors/${trial.from}/resume`);
        await trial.run('update FROM.items set n = 2; insert into FROM.others values (2)');
        await pipeline.untilEqual('others');
        await pipeline.untilNamed(/is being restored/);
        for (const [index, path] of objects.entries()) renameSync(`${bucket}.${index}`, path);
      };

      await Promise.all([admin.storage.restoreTopic(topic, { point }), meanwhile()]);

      await pipeline.untilEqual('items');
      await pipeline.untilClean();
    }),

  'pipeline: compacted topics take a TRUNCATE, and a table without a key stops no other': (trial) =>
    withPipeline(trial, async (pipeline) => {
      await createTables(trial);
      for (const table of ['notes', 'older']) {
        await trial.run(`create table FROM.${table} (id int not null); insert into FROM.${table} values (1)`);
        if (trial.server.isPostgres) await trial.run(`alter table FROM.${table} replica identity full`);
      }
      await pipeline.admin.createTopics([
        { name: pipeline.topicOf('older'), configs: { 'cleanup.policy': 'compact' } },
      ]);
      await pipeline.start(
        { 'skipped.operations': 'none', 'topic.creation.default.cleanup.policy': 'compact' },
        { 'truncate.enabled': 'true' },
      );
      await pipeline.untilEqual('items', 'notes');

      await trial.run(
        'truncate FROM.items; truncate FROM.notes; insert into FROM.items values (0, 1); insert into FROM.others values (2)',
      );

      await pipeline.untilEqual('items', 'notes', 'others');
      const advice = await pipeline.untilNamed(/older were left out.*Give the table a primary key/);
      await trial.run('alter table FROM.older add primary key (id)');
      await pipeline.follow(advice);
      await pipeline.untilEqual('older');
    }),

  'pipeline: after more partitions, only the table with a TRUNCATE waits until it is rebuilt': (trial) =>
    withPipeline(trial, async (pipeline) => {
      await createTables(trial);
      await trial.run(`insert into FROM.items select n, 0 from ${trial.server.numbers(18, 2_000)}`);
      await pipeline.start({ 'skipped.operations': 'none' }, { 'truncate.enabled': 'true', 'errors.tolerance': 'all' });
      await pipeline.untilEqual('items', 'others');
      await pipeline.admin.createPartitions(pipeline.topicOf('items'), 4);
      await trial.run('update FROM.items set n = 1');
      await pipeline.untilEqual('items');

      await trial.run('truncate FROM.items; insert into FROM.items values (0, 2), (1, 2), (2, 2)');

      const advice = await pipeline.untilNamed(/items wait.*several partitions/);
      await trial.run('truncate FROM.others; insert into FROM.others values (2)');
      await pipeline.untilEqual('others');
      await pipeline.follow(advice);
      await trial.expectEqual('items');
      await pipeline.untilClean();
    }),

  'pipeline: a table does not count as rebuilt while its sink cannot fill it': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const command = (table: string): string => `ottla connect rebuild out ${pipeline.topicOf(table)} --execute`;
      await createTables(trial);
      await pipeline.start();
      await pipeline.untilEqual('items', 'others');
      await pipeline.worker.rest('PUT', '/connectors/out/pause');
      match(await pipeline.follow(command('items'), 1), /stays as it is.*out is paused/);
      await pipeline.worker.rest('PUT', '/connectors/out/resume');
      await trial.run('alter table TO.others add constraint small check (id < 2); insert into FROM.others values (2)');
      await pipeline.untilNamed(/refuses the row/);

      match(await pipeline.follow(command('others'), 1), /old rows are in.*INCOMPLETE.*refuses the row/);
      await trial.run('alter table TO.offsets rename column topic to other');
      await pipeline.untilNamed(/cannot keep its offsets/);
      match(await pipeline.follow(command('items'), 1), /stays as it is.*cannot keep its offsets/);

      await trial.expectEqual('items');
      await trial.run(
        'alter table TO.others drop constraint small; alter table TO.offsets rename column other to topic',
      );
      await pipeline.untilEqual('others');
    }),

  'pipeline: a table is rebuilt after an integer has become a date': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const { isPostgres } = trial.server;
      await createTables(trial);
      // One sink postpones the table, and the other fails as a whole.
      await pipeline.start({}, { 'auto.migrate': String(isPostgres) });
      await pipeline.untilEqual('items', 'others');

      await trial.run(
        `alter table FROM.items ${isPostgres ? 'alter n type date using n::text::date' : 'modify n date'}`,
      );
      await trial.run('delete from FROM.items where id = 1');

      const advice = await pipeline.untilNamed(/ottla connect rebuild/);
      match(await pipeline.follow(advice.replace(' --execute', '')), /out would move/);
      await trial.run('create table TO.child (id int, foreign key (id) references TO.items (id) on delete cascade)');
      match(await pipeline.follow(advice, 1), /A foreign key refers to/);
      await trial.run('drop table TO.child');
      const output = await pipeline.follow(advice);
      match(output, /The column n has changed from int\S* to date\. If it had a default/);
      strictEqual(
        (await trial.run(`select id from ${/old rows are in (\S+);/.exec(output)?.[1]} where id > 1`)).length,
        16,
      );
      await pipeline.untilEqual('items', 'others');
      await pipeline.untilClean();
    }),

  'pipeline: a key that goes from text to bytes doubles no row': (trial) =>
    withPipeline(trial, async (pipeline) => {
      await trial.run(`create table FROM.items (id char(36) primary key, n int);
        insert into FROM.items select concat(lpad(concat(n), 32, 'a'), '----'), n from ${trial.server.numbers(1, 17)}`);
      await pipeline.start({}, { 'auto.migrate': 'true' });
      await pipeline.untilEqual('items');

      await trial.run(
        trial.server.isPostgres
          ? `alter table FROM.items alter id type bytea using decode(replace(id, '-', ''), 'hex')`
          : `alter table FROM.items modify id varbinary(36); update FROM.items set id = unhex(replace(id, '-', ''));
            alter table FROM.items modify id binary(16)`,
      );

      await pipeline.untilEqual('items');
      await pipeline.untilClean();
    }),
};

export const postgresPipelineCases: Cases = {
  'pipeline: a source is deleted only with a decision about its slot': (trial) =>
    withPipeline(trial, async (pipeline) => {
      const remove = (words: string, exitCode = 0): Promise<string> =>
        pipeline.follow(`ottla connect delete ${words} --url ${pipeline.worker.url}`, exitCode);
      const slots = async (): Promise<number> =>
        (await trial.run(`select 1 from pg_replication_slots where slot_name = 'ottla_${trial.from}'`)).length;
      await createTables(trial);
      await pipeline.start();
      await pipeline.untilEqual('items');

      match(await remove(trial.from, 2), new RegExp(`ottla_${trial.from}.*--drop-slot.*--keep-slot`));
      strictEqual((await pipeline.worker.rest('DELETE', `/connectors/${trial.from}/slot`)).status, 400);
      await remove(`${trial.from} --keep-slot`);
      await trial.run('update FROM.items set n = 2');
      await pipeline.start();
      await pipeline.untilEqual('items');
      strictEqual(await slots(), 1);

      await remove(`out ${trial.from} --drop-slot`);
      strictEqual(await slots(), 0);
      deepStrictEqual((await pipeline.worker.rest('GET', '/connectors')).body, []);
    }),

  'pipeline: an update in a compacted topic has the large value that it left alone': (trial) =>
    withPipeline(trial, async (pipeline) => {
      await trial.run(`create table FROM.items (id int primary key, n int, text text);
        insert into FROM.items select 1, 0, string_agg(md5(n::text), '') from generate_series(1, 2000) n`);
      await pipeline.start({ 'topic.creation.default.cleanup.policy': 'compact', 'read.unchanged.values': 'false' });
      await pipeline.untilEqual('items');

      await trial.run('update FROM.items set n = 1');
      await pipeline.untilEqual('items');

      const [{ text } = {}] = await trial.run('select text from FROM.items');
      const [, update = ''] = await pipeline.firstValues('items', 2);
      strictEqual(update.includes(`"n":1,"text":"${String(text)}"`), true);
    }),
};
