/**
 * Runs generated histories through the source, a converter and the sink, with restarts. A table ends equal to its copy, or the source
 * has named the difference; where it advises a snapshot, that makes them equal. `OTTLA_SEED` is the first seed, and `OTTLA_SEEDS` their number.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import { type Converter, configOf, createPluginContext, type SinkHarness, type SourceHarness } from '@ottla/connect';
import { converterPlugins } from '@ottla/converters';
import { startCluster } from '@ottla/node';
import type { Server } from '../servers.ts';
import { Trial } from '../trial.ts';
import { History, type Table } from './history.ts';

const formats = ['json', 'avro', 'protobuf', 'json-schema'];

export function generatedCase(server: Server): { name: string; run(): Promise<void> } {
  const first = Number(process.env['OTTLA_SEED'] ?? 1);
  const last = first + Number(process.env['OTTLA_SEEDS'] ?? ('OTTLA_SEED' in process.env ? 1 : 8)) - 1;
  const run = async (): Promise<void> => {
    await using cluster = await startCluster();
    const [failed, counts] = [
      [] as number[],
      { equal: 0, 'equal after the advised snapshot': 0, 'named columns': 0, statements: 0, refused: 0 },
    ];
    for (let seed = first; seed <= last; seed++) {
      const trial = await Trial.begun(server);
      const run = new Run(trial, seed, `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`, counts);
      await run.perform().catch((error: unknown) => {
        // JSON Schema has no such numbers. The converter refuses the record and names its field, which ends the history.
        if (run.format === 'json-schema' && /^DataError: .*found the string "(NaN|-?Infinity)"/.test(String(error))) {
          console.log(`  ${server.system}, seed ${seed} is not compared: ${String(error)}`);
          return;
        }
        failed.push(seed);
        console.log(`${server.system}, seed ${seed}, ${run.format}: ${String(error).slice(0, 900)}`);
        if (first === last) console.log(run.statements.join(';\n'));
      });
      await trial.end();
      await trial.run(server.isPostgres ? 'drop schema FROM, TO cascade' : 'drop schema FROM; drop schema TO');
    }
    console.log(`  ${server.system}: seeds ${first} to ${last}: ${JSON.stringify(counts)}`);
    deepStrictEqual(failed, []);
  };
  return { name: 'generated histories leave no difference unnamed', run };
}

class Run {
  readonly format: string;
  readonly statements: string[] = [];
  readonly #trial: Trial;
  readonly #history: History;
  readonly #registry: string;
  readonly #counts: Record<string, number>;
  readonly #source: SourceHarness;
  /** Those about single values last only until a restart. */
  readonly #named = new Set<string>();
  #converters: Converter[] = [];
  #delivered = 0;

  constructor(trial: Trial, seed: number, registry: string, counts: Record<string, number>) {
    this.format = formats[seed % formats.length] ?? '';
    this.#trial = trial;
    this.#history = new History(trial.server, seed);
    this.#registry = registry;
    this.#counts = counts;
    this.#source = trial.source({ 'max.batch.size': this.#history.pick(['2', '1000']), 'heartbeat.interval.ms': '0' });
  }

  async perform(): Promise<void> {
    const [trial, history, source] = [this.#trial, this.#history, this.#source];
    const plain = trial.server.isPostgres ? '' : 'create table TO.plain (id int) engine MyISAM;';
    await this.#run(`create table FROM.marks (id int primary key); ${plain} ${history.schema()}`);
    for (let count = 0; count < 3; count++) await this.#attempt(history.transaction());
    const sink = await trial.sink();
    await this.#restart();
    await trial.catchUp(source);
    for (let step = 0; step < 14; step++) {
      const choice = history.below(14);
      if (choice === 0) await this.#restart();
      else if (choice === 1) await trial.catchUp(source).then(() => this.#deliver(sink));
      else if (choice > 3) await this.#attempt(history.transaction());
      else {
        const { text, done } = history.migration();
        if (await this.#attempt(text)) await this.#run(done());
      }
    }
    await trial.catchUp(source);
    await this.#restart();
    await this.#deliver(sink);
    for (const table of history.tables) await this.#compare(table, sink);
  }

  async #compare(table: Table, sink: SinkHarness): Promise<void> {
    const [trial, source] = [this.#trial, this.#source];
    const name = `${trial.from}.${table.name}`;
    const isNamed = (column: { name: string }): boolean =>
      [...this.#named].some((one) => one.startsWith(`${name}.${column.name} `));
    const rowsOf = (schema: string) => {
      const list = [...table.key, ...table.columns.filter((one) => !isNamed(one))].map((one) =>
        trial.server.quote(one.name),
      );
      const texts = list.map((one) => (trial.server.isPostgres ? `${one}::text` : one));
      return trial.server.run(
        `select ${texts.join()} from ${schema}.${trial.server.quote(table.name)} order by ${table.key.map((_, index) => index + 1).join()}`,
      );
    };
    const isEqual = isDeepStrictEqual(await rowsOf(trial.to), await rowsOf(trial.from));
    if (
      !isEqual &&
      source.warnings.some((one) => one.startsWith(`${name} `) && one.includes('ottla connect snapshot'))
    ) {
      await source.snapshot(name);
      await trial.catchUp(source);
      await this.#deliver(sink);
    }
    deepStrictEqual(await rowsOf(trial.to), await rowsOf(trial.from));
    if (table.kind === 'generated' && trial.server.isPostgres)
      ok(isNamed({ name: 'twice' }), 'the generated column is named');
    this.#count(isEqual ? 'equal' : 'equal after the advised snapshot', 1);
    this.#count('named columns', table.columns.filter(isNamed).length);
  }

  /** The converters begin anew too, as they do in a worker. */
  async #restart(): Promise<void> {
    for (const warning of this.#source.warnings) this.#named.add(warning);
    await this.#source.stop();
    await this.#source.start();
    const plugin = converterPlugins.find(({ name }) => name === this.format);
    ok(plugin?.kind === 'converter');
    const context = { ...createPluginContext(), registry: { url: this.#registry } };
    this.#converters = await Promise.all(
      [true, false].map(async (isKey) => plugin.create(configOf(plugin, {}), { ...context, isKey })),
    );
  }

  async #deliver(sink: SinkHarness): Promise<void> {
    for (const warning of this.#source.warnings) this.#named.add(warning);
    for (const record of this.#source.records.slice(this.#delivered)) {
      const { topic } = record;
      if (/\.(marks|parents)$/.test(topic)) continue;
      const parts = [];
      for (const [index, converter] of this.#converters.entries()) {
        const bytes = await (index === 0
          ? converter.encode(topic, record.keySchema, record.key)
          : converter.encode(topic, record.valueSchema, record.value));
        parts.push(await converter.decode(topic, bytes === null ? null : Buffer.from(bytes), []));
      }
      const [key, value] = parts;
      sink.append([
        { topic, key: key?.value, keySchema: key?.schema, value: value?.value, valueSchema: value?.schema },
      ]);
    }
    this.#delivered = this.#source.records.length;
    await sink.deliver();
    await sink.flush();
    if (this.#history.below(2) === 0) await sink.crash().then(() => sink.start());
  }

  async #run(text: string): Promise<void> {
    this.statements.push(text);
    await this.#trial.run(this.#trial.server.isPostgres ? text : `set sql_mode = 'STRICT_ALL_TABLES'; ${text}`);
  }

  /** Returns whether the server has taken the statements. */
  async #attempt(text: string): Promise<boolean> {
    const refusal = await this.#run(text).catch((error: unknown) => `-- ${String(error)}`);
    if (refusal !== undefined) this.statements.push(refusal);
    this.#count(refusal === undefined ? 'statements' : 'refused', 1);
    return refusal === undefined;
  }

  #count(name: string, more: number): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + more;
  }
}
