/**
 * Runs generated histories through the source, a converter and the sink, with restarts and in a drawn set-up. A table ends equal to its copy, or the source
 * has named the difference; where it advises a snapshot, that makes them equal. A source that heals gets no such help.
 */

import { deepStrictEqual, match, ok } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import type { ConnectRecord, SinkHarness, SourceHarness } from '@ottla/connect';
import { startCluster } from '@ottla/node';
import { findPgBouncer, type Pooler, startPgBouncer } from '../../../support/programs/pgbouncer.ts';
import { firstSeed, sized } from '../../../support/settings.ts';
import { sleep } from '../../../support/wait.ts';
import type { Row, Server } from '../servers.ts';
import { type Need, Trial } from '../trial.ts';
import { writeThroughGrowth } from './growth.ts';
import { History, type Table } from './history.ts';
import { drawSetup, listNewTables, type Setup, sourceConfigOf, statementsOf } from './setup.ts';
import { Wire } from './wire.ts';

const formats = ['json', 'avro', 'protobuf', 'json-schema'];

export async function compareHistories(server: Server, need: Need): Promise<void> {
  const first = firstSeed;
  const last = first + sized(10) - 1;
  const pgbouncer = server.isPostgres ? findPgBouncer() : { found: '' };
  await using cluster = await startCluster();
  await using session = await server.session();
  const [failed, counts] = [[] as number[], {} as Record<string, number>];
  for (let seed = first; seed <= last; seed++) {
    const trial = await Trial.begun(session.server);
    const format = formats[seed % formats.length] ?? '';
    const history = new History(trial.server, seed);
    const setup = await drawSetup(trial, history);
    const wire = new Wire(format, `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`);
    await using pooler =
      setup.isPooled && 'found' in pgbouncer ? await startPgBouncer(pgbouncer.found, server.process.port) : undefined;
    const run = new Run({ trial, history, setup, wire, counts, pooler, bootstrapServers: cluster.grpcBootstrap });
    await run.perform().catch((error: unknown) => {
      failed.push(seed);
      console.log(
        `${server.system}, seed ${seed}, ${format}, ${JSON.stringify(setup)}: ${String(error).slice(0, 900)}\n${run.warnings.join('\n')}`,
      );
      if (first === last) console.log(run.statements.join(';\n'));
    });
    await trial.end();
    await trial.run(server.isPostgres ? 'drop schema FROM, TO cascade' : 'drop schema FROM; drop schema TO');
    if (seed === last || seed % 10 === 0)
      console.log(`  ${server.system}: seeds ${first} to ${seed}, ${failed.length} failed: ${JSON.stringify(counts)}`);
  }
  deepStrictEqual(failed, []);
  ok((counts['statements'] ?? 0) > (counts['refused by the server'] ?? 0), 'the server has taken most statements');
  // Without PgBouncer all seeds have run, but none of them behind a pooler.
  need(pgbouncer);
}

interface RunParts {
  readonly trial: Trial;
  readonly history: History;
  readonly setup: Setup;
  readonly wire: Wire;
  readonly counts: Record<string, number>;
  readonly pooler: Pooler | undefined;
  readonly bootstrapServers: string;
}

class Run {
  readonly statements: string[] = [];
  readonly #trial: Trial;
  readonly #history: History;
  readonly #wire: Wire;
  readonly #parts: RunParts;
  readonly #source: SourceHarness;
  /** Those about single values last only until a restart. */
  readonly #named = new Set<string>();
  /** Those of `check` after the last migration. A running source repeats them only after a while. */
  #findings: string[] = [];
  #delivered = 0;
  #isStarted = false;

  constructor(parts: RunParts) {
    const { trial, history, wire, setup } = parts;
    this.#parts = parts;
    this.#trial = trial;
    this.#history = history;
    this.#wire = wire;
    this.#source = trial.source({ ...sourceConfigOf(trial, setup), 'max.batch.size': history.pick(['2', '1000']) });
  }

  get warnings(): readonly string[] {
    return this.#source.warnings;
  }

  async perform(): Promise<void> {
    const { trial, history, setup, pooler } = this.#parts;
    const source = this.#source;
    await this.#run(`${statementsOf(setup)}; create table FROM.marks (id int primary key); ${history.schema()}`);
    if (setup.publication === 'listed') await this.#run(listNewTables);
    for (let count = 0; count < 3; count++) await this.#attempt(history.transaction());
    // The sink may refuse only the updates and deletes of a table without a key.
    const pooled = pooler && {
      'connection.url': pooler.url,
      'foreign.keys': 'ignore',
    };
    const sink = await trial.sink({ ...trial.sinkConfig(), ...pooled, 'auto.migrate': String(setup.migrates) }, true);
    await this.#restart();
    for (let step = 0; step < 14; step++) {
      const choice = history.below(14);
      if (choice === 0) await this.#restart();
      else if (choice === 1) await this.#deliver(sink);
      else if (choice > 4) await this.#attempt(history.transaction());
      else await this.#deploy(sink);
    }
    await trial.catchUp(source);
    if (history.below(2) === 0) await this.#restart();
    await this.#settle();
    await this.#deliver(sink);
    this.#findings = (await trial.check(sourceConfigOf(trial, setup))).map(({ message }) => message);
    for (const finding of this.#findings) this.#named.add(finding);
    for (const table of history.tables) await this.#compare(table, sink, true);
    if (setup.policy !== undefined) await this.#snapshotUnderPolicy(setup.policy);
    // A snapshot would also mend a value that the log has brought wrongly. So more changes follow, which must arrive without one.
    for (let count = 0; count < 3; count++) await this.#attempt(history.transaction(false));
    await this.#settle();
    await this.#deliver(sink);
    if (setup.partitions !== undefined) await this.#growTopics(setup.partitions, sink);
    for (const table of history.tables) await this.#compare(table, sink, false);
    for (const { record, error } of sink.rejected) {
      match(String(error), /An update or delete needs a key/);
      ok(record.key === null, 'only records without a key are refused');
    }
    this.#count('followed advice of converters', this.#wire.followed);
    if (pooler === undefined) return;
    const left = await pooler.leftSettings();
    deepStrictEqual(left, [], `other clients of the pooler have got ${JSON.stringify(left)}`);
    this.#count('pooled', 1);
  }

  /** Several migrations, often of the same table, which may be new. The source sees only their sum. */
  async #deploy(sink: SinkHarness): Promise<void> {
    const history = this.#history;
    const isNew = history.below(4) === 0;
    if (isNew) await this.#run(history.createTable());
    this.#count('new tables', Number(isNew));
    const table = isNew ? history.tables.at(-1) : history.pick([undefined, ...history.tables]);
    for (let count = 1 + history.below(3); count > 0; count--) {
      for (const write of isNew ? history.sweepingWrites().slice(-2) : [history.transaction()])
        await this.#attempt(write);
      await this.#migrate(sink, table);
    }
    if (this.#parts.setup.publication === 'listed') await this.#run(listNewTables);
  }

  /** A person asks for a snapshot while a policy hides rows. It must not cost the copy a row. */
  async #snapshotUnderPolicy(condition: string): Promise<void> {
    const { from, server } = this.#trial;
    const { name } = this.#history.pick(this.#history.tables);
    const table = `FROM.${server.quote(name)}`;
    await this.#trial.catchUp(this.#source);
    await this.#run(
      `alter table ${table} enable row level security, force row level security; create policy few on ${table} using (${condition})`,
    );
    await this.#trial.snapshot(this.#source, `${from}.${name}`);
    await this.#run(
      this.#history.pick([
        'alter role FROM bypassrls',
        `create policy whole on ${table} for select to FROM using (true)`,
      ]),
    );
    this.#count('policies', 1);
  }

  /** Records without a key have no order to lose, so they go to the usual sink. */
  async #growTopics(counts: readonly number[], sink: SinkHarness): Promise<void> {
    const stages = [];
    for (const partitions of counts) {
      for (const write of this.#history.sweepingWrites()) await this.#attempt(write);
      const records = await this.#newRecords();
      sink.append(records.filter(({ key }) => key === null));
      stages.push({ partitions, records: records.filter(({ key }) => key !== null) });
    }
    await writeThroughGrowth(this.#trial, this.#parts.bootstrapServers, stages);
    await this.#deliver(sink);
    this.#count('grown topics', 1);
  }

  /** Waits until each table with rows has joined, and the automatic copies have ended. */
  async #settle(): Promise<void> {
    const { server, from } = this.#trial;
    const source = this.#source;
    await this.#trial.settle(source);
    for (const { name } of this.#history.tables) {
      const table = `${from}.${server.quote(name)}`;
      const id = server.isPostgres ? `${server.literal(table)}::regclass::oid` : '0';
      const [row] = await server.run(`select ${id} as id from ${table} limit 1`);
      const hasJoined = (): boolean =>
        source.positions.some(
          ({ partition, offset }) =>
            partition['table'] === name &&
            (partition['id'] ?? 0) === Number(row?.['id']) &&
            offset?.['copied'] === true,
        );
      if (row !== undefined) await source.readUntil(hasJoined);
    }
    await this.#trial.settle(source);
  }

  /** As an operator would, it lets the sink catch up before a column gets another type. */
  async #migrate(sink: SinkHarness, table: Table | undefined): Promise<void> {
    const { text, done, steps = [], kind = 'other migrations', changesType = false } = this.#history.migration(table);
    if (changesType) await this.#deliver(sink);
    for (const step of steps) {
      await this.#attempt(step);
      if (this.#history.below(4) === 0) await this.#trial.review(this.#source);
    }
    if (!(await this.#attempt(text))) return;
    await this.#run(done());
    this.#wire.mayBreakSchemas ||= changesType;
    if (changesType) await sink.crash().then(() => sink.start());
    this.#count(changesType ? 'changed types' : kind, 1);
  }

  async #compare(table: Table, sink: SinkHarness, mayMend: boolean): Promise<void> {
    const [trial, source] = [this.#trial, this.#source];
    const name = `${trial.from}.${table.name}`;
    const isNamed = (column: { name: string }): boolean =>
      [...this.#named].some((one) => one.startsWith(`${name}.${column.name} `));
    // A snapshot may name a further column, such as a renamed one with a zero date.
    const rowsOf = async (schema: string): Promise<Row[]> => {
      const list = [...table.key, ...table.columns.filter((one) => !isNamed(one))].map((one) =>
        trial.server.quote(one.name),
      );
      const texts = list.map((one) => (trial.server.isPostgres ? `${one}::text` : one));
      const rows = await trial.server.run(`select ${texts.join()} from ${schema}.${trial.server.quote(table.name)}`);
      const sortable = rows.map((row) => [JSON.stringify(row), row] as const);
      return sortable.sort(([one], [other]) => (one < other ? -1 : 1)).map(([, row]) => row);
    };
    const [rows, copied] = [await rowsOf(trial.from), await rowsOf(trial.to)];
    const own = [...source.warnings, ...this.#findings].filter((one) => one.startsWith(`${name} `));
    const advisesSnapshot = own.some((one) => one.includes('ottla connect snapshot'));
    if (table.kind === 'generated' && trial.server.isPostgres && !(await trial.logsStoredColumns()))
      ok(isNamed({ name: 'twice' }), 'the generated column is named');
    this.#count('named columns', mayMend ? table.columns.filter(isNamed).length : 0);
    if (isDeepStrictEqual(copied, rows)) {
      this.#count(mayMend ? 'equal' : 'equal after more changes', 1);
      return;
    }
    if (table.kind === 'keyless' && own.some((one) => one.includes('has no key'))) {
      const isRefused = sink.rejected.some(
        ({ record }) => (record.value as { source: Row }).source['table'] === table.name,
      );
      if (isRefused || advisesSnapshot || own.some((one) => one.includes('cannot be copied again'))) {
        this.#count('without a key, and named', Number(mayMend));
        return;
      }
    }
    // The log has no trace of a cascade, so no source can know when to copy again.
    const needsHelp = !this.#parts.setup.heals || own.some((one) => one.includes('CASCADE'));
    if (advisesSnapshot && mayMend && needsHelp) {
      await trial.snapshot(source, name);
      await this.#deliver(sink);
    }
    deepStrictEqual(await rowsOf(trial.to), await rowsOf(trial.from));
    this.#count('equal after the advised snapshot', 1);
  }

  async #restart(): Promise<void> {
    for (const warning of this.#source.warnings) this.#named.add(warning);
    await this.#source.stop();
    await this.#source.start();
    this.#wire.restart();
    this.#isStarted = true;
    // A migration between the start of a snapshot and its table fails the task, which only a worker starts again.
    await this.#trial.catchUp(this.#source);
  }

  /** Without those of the tables that the sink does not have, such as the helpers of a swap. */
  async #newRecords(): Promise<ConnectRecord[]> {
    await this.#trial.catchUp(this.#source);
    for (const warning of this.#source.warnings) this.#named.add(warning);
    const topics = this.#history.tables.map(({ name }) => `db.${this.#trial.from}.${name.replace(/[^\w.-]/g, '_')}`);
    const records = this.#source.records.slice(this.#delivered);
    this.#delivered += records.length;
    return records.filter(({ topic }) => topics.includes(topic));
  }

  async #deliver(sink: SinkHarness): Promise<void> {
    for (const record of await this.#newRecords()) sink.append([await this.#wire.carry(record)]);
    await sink.deliver();
    await sink.flush();
    ok(!/ wait, |rounded/.test(sink.warnings.join()), sink.warnings.join());
    if (this.#history.below(4) === 0) await sink.crash().then(() => sink.start());
  }

  async #run(text: string): Promise<void> {
    this.statements.push(text);
    const running = this.#trial.run(
      this.#trial.server.isPostgres ? text : `set sql_mode = 'STRICT_ALL_TABLES'; ${text}`,
    );
    let hasEnded = false;
    await Promise.race([
      running.finally(() => {
        hasEnded = true;
      }),
      sleep(1_000),
    ]);
    // The snapshot of a table that joins holds a lock, until the source is polled again.
    if (this.#isStarted) await this.#source.readUntil(() => hasEnded);
    await running;
  }

  /** Returns whether the server has taken the statements. */
  async #attempt(text: string): Promise<boolean> {
    const refusal = await this.#run(text).catch((error: unknown) => `-- ${String(error)}`);
    if (refusal !== undefined) this.statements.push(refusal);
    this.#count(refusal === undefined ? 'statements' : 'refused by the server', 1);
    return refusal === undefined;
  }

  #count(name: string, more: number): void {
    this.#parts.counts[name] = (this.#parts.counts[name] ?? 0) + more;
  }
}
