/**
 * Runs generated histories through the source, a converter and the sink, with restarts. A table ends equal to its copy, or the source
 * has named the difference; where it advises a snapshot, that makes them equal.
 */

import { deepStrictEqual, match, ok } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import type { SinkHarness, SourceHarness } from '@ottla/connect';
import { startCluster } from '@ottla/node';
import { firstSeed, sized } from '../../lib/settings.ts';
import type { Row, Server } from '../servers.ts';
import { Trial } from '../trial.ts';
import { History, type Table } from './history.ts';
import { Wire } from './wire.ts';

const formats = ['json', 'avro', 'protobuf', 'json-schema'];

export function generatedCase(server: Server): { name: string; run(): Promise<void> } {
  const first = firstSeed;
  const last = first + sized(10) - 1;
  const run = async (): Promise<void> => {
    await using cluster = await startCluster();
    await using session = await server.session();
    const [failed, counts] = [[] as number[], {} as Record<string, number>];
    for (let seed = first; seed <= last; seed++) {
      const trial = await Trial.begun(session.server);
      const format = formats[seed % formats.length] ?? '';
      const run = new Run(trial, seed, new Wire(format, `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`), counts);
      await run.perform().catch((error: unknown) => {
        failed.push(seed);
        console.log(`${server.system}, seed ${seed}, ${format}: ${String(error).slice(0, 900)}`);
        if (first === last) console.log(run.statements.join(';\n'));
      });
      await trial.end();
      await trial.run(
        server.isPostgres
          ? `drop publication if exists ottla_${trial.from}; drop schema FROM, TO cascade`
          : 'drop schema FROM; drop schema TO',
      );
      if (seed === last || seed % 10 === 0)
        console.log(
          `  ${server.system}: seeds ${first} to ${seed}, ${failed.length} failed: ${JSON.stringify(counts)}`,
        );
    }
    deepStrictEqual(failed, []);
    ok((counts['statements'] ?? 0) > (counts['refused by the server'] ?? 0), 'the server has taken most statements');
  };
  return { name: 'generated histories leave no difference unnamed', run };
}

class Run {
  readonly statements: string[] = [];
  readonly #trial: Trial;
  readonly #history: History;
  readonly #wire: Wire;
  readonly #counts: Record<string, number>;
  readonly #source: SourceHarness;
  /** Those about single values last only until a restart. */
  readonly #named = new Set<string>();
  #delivered = 0;

  constructor(trial: Trial, seed: number, wire: Wire, counts: Record<string, number>) {
    this.#trial = trial;
    this.#history = new History(trial.server, seed);
    this.#wire = wire;
    this.#counts = counts;
    this.#source = trial.source({ 'max.batch.size': this.#history.pick(['2', '1000']) });
  }

  async perform(): Promise<void> {
    const [trial, history, source] = [this.#trial, this.#history, this.#source];
    const plain = trial.server.isPostgres ? '' : 'create table TO.plain (id int) engine MyISAM;';
    await this.#run(`create table FROM.marks (id int primary key); ${plain} ${history.schema()}`);
    for (let count = 0; count < 3; count++) await this.#attempt(history.transaction());
    // The sink may refuse only the updates and deletes of a table without a key.
    const sink = await trial.sink(trial.sinkConfig(), true);
    await this.#restart();
    await trial.catchUp(source);
    for (let step = 0; step < 14; step++) {
      const choice = history.below(14);
      if (choice === 0) await this.#restart();
      else if (choice === 1) await this.#deliver(sink);
      else if (choice > 4) await this.#attempt(history.transaction());
      else await this.#migrate(sink);
    }
    await trial.catchUp(source);
    await this.#restart();
    await this.#deliver(sink);
    for (const table of history.tables) await this.#compare(table, sink, true);
    // A snapshot would also mend a value that the log has brought wrongly. So more changes follow, which must arrive without one.
    for (let count = 0; count < 3; count++) await this.#attempt(history.transaction(false));
    await this.#deliver(sink);
    for (const table of history.tables) await this.#compare(table, sink, false);
    for (const { record, error } of sink.rejected) {
      match(String(error), /An update or delete needs a key/);
      ok(record.key === null, 'only records without a key are refused');
    }
    this.#count('followed advice of converters', this.#wire.followed);
  }

  /** As an operator would, it lets the sink catch up before a column gets another type. */
  async #migrate(sink: SinkHarness): Promise<void> {
    const { text, done, changesType = false } = this.#history.migration();
    if (changesType) await this.#deliver(sink);
    if (!(await this.#attempt(text))) return;
    await this.#run(done());
    this.#wire.mayBreakSchemas ||= changesType;
    if (changesType) await sink.crash().then(() => sink.start());
    this.#count(changesType ? 'changed types' : 'other migrations', 1);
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
    const own = source.warnings.filter((one) => one.startsWith(`${name} `));
    const advisesSnapshot = own.some((one) => one.includes('ottla connect snapshot'));
    if (table.kind === 'generated' && trial.server.isPostgres)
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
      if (isRefused || advisesSnapshot) {
        this.#count('without a key, and named', Number(mayMend));
        return;
      }
    }
    if (advisesSnapshot && mayMend) {
      await source.snapshot(name);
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
  }

  async #deliver(sink: SinkHarness): Promise<void> {
    await this.#trial.catchUp(this.#source);
    for (const warning of this.#source.warnings) this.#named.add(warning);
    for (const record of this.#source.records.slice(this.#delivered))
      if (!/\.(marks|parents)$/.test(record.topic)) sink.append([await this.#wire.carry(record)]);
    this.#delivered = this.#source.records.length;
    await sink.deliver();
    await sink.flush();
    if (this.#history.below(4) === 0) await sink.crash().then(() => sink.start());
  }

  async #run(text: string): Promise<void> {
    this.statements.push(text);
    await this.#trial.run(this.#trial.server.isPostgres ? text : `set sql_mode = 'STRICT_ALL_TABLES'; ${text}`);
  }

  /** Returns whether the server has taken the statements. */
  async #attempt(text: string): Promise<boolean> {
    const refusal = await this.#run(text).catch((error: unknown) => `-- ${String(error)}`);
    if (refusal !== undefined) this.statements.push(refusal);
    this.#count(refusal === undefined ? 'statements' : 'refused by the server', 1);
    return refusal === undefined;
  }

  #count(name: string, more: number): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + more;
  }
}
