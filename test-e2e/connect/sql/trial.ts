/** The surroundings of one case: two new schemas, and connectors that run without a cluster. */

import { deepStrictEqual } from 'node:assert';
import { tmpdir } from 'node:os';
import {
  type ConnectRecord,
  configOf,
  createPluginContext,
  type Finding,
  type PartitionOffset,
  type SchemaAndValue,
  type SinkConnector,
  SinkHarness,
  type SourceConnector,
  SourceHarness,
} from '@ottla/connect';
import { converterPlugins } from '@ottla/converters';
import { sqlPlugins } from '@ottla/sql-connectors';
import type { Found } from '../../support/requirements.ts';
import { until } from '../../support/wait.ts';
import type { Config, Row, Server } from './servers.ts';

/** Returns what was found, or skips the case. */
export type Need = <Value>(requirement: Found<Value>) => Value;

export type Cases = Record<string, (trial: Trial, need: Need) => Promise<void>>;

/** The value of a change event. */
export interface Event {
  readonly op: string;
  readonly before: Row | null;
  readonly after: Row | null;
}

export const sqlSink: SinkConnector = sqlPlugins.find(({ name }) => name === 'sql-sink') as SinkConnector;

export function sourceNamed(name: string): SourceConnector {
  return sqlPlugins.find((plugin) => plugin.name === name) as SourceConnector;
}

export function eventsOf(records: readonly ConnectRecord[]): Event[] {
  return records.flatMap(({ value }) => (value === null ? [] : (value as Event)));
}

/** The sources of a trial copy no table again by themselves, unless they get these settings. */
export const healing: Config = { 'snapshot.auto': 'true', 'snapshot.auto.interval.ms': '0' };

let trials = 0;

export class Trial {
  readonly server: Server;
  /** The schema that sources read, and the name of the connectors. */
  readonly from: string = `from${++trials}`;
  /** The schema that sinks write. */
  readonly to: string = `to${trials}`;
  readonly #stops: (() => Promise<void>)[] = [];
  readonly #delivered = new Map<SourceHarness, number>();

  #marks = 0;

  private constructor(server: Server) {
    this.server = server;
  }

  static async begun(server: Server): Promise<Trial> {
    const trial = new Trial(server);
    await trial.run('create schema FROM; create schema TO');
    return trial;
  }

  /** The words FROM and TO in capitals stand for the schemas. */
  run(text: string): Promise<Row[]> {
    return this.server.run(text.replace(/\bFROM\b/g, this.from).replace(/\bTO\b/g, this.to));
  }

  source(config: Config = {}, tolerant = false): SourceHarness {
    return this.sourceOf(
      this.server.sourceName,
      { ...this.server.source(this.from), 'snapshot.auto': 'false', ...config },
      tolerant,
    );
  }

  sourceOf(name: string, config: Config, tolerant = false): SourceHarness {
    const harness = new SourceHarness(sourceNamed(name), config, {
      connector: this.from,
      tolerant,
      directories: [tmpdir()],
    });
    this.#stops.push(() => harness.stop());
    return harness;
  }

  sinkConfig(table = '${source.table}'): Config {
    return { ...this.server.url(this.to), 'table.name.format': `${this.to}.${table}` };
  }

  async sink(
    config: Config = this.sinkConfig(),
    tolerant = false,
    scope: ConstructorParameters<typeof SinkHarness>[2] = {},
  ): Promise<SinkHarness> {
    const harness = new SinkHarness(sqlSink, config, { connector: this.from, tolerant, ...scope });
    this.#stops.push(() => harness.crash());
    await harness.start();
    return harness;
  }

  async alterOffsets(config: Config, changes: readonly PartitionOffset[]): Promise<void> {
    const scope = { reader: this.from, topicIdOf: async (topic: string) => topic };
    await sqlSink.alterOffsets?.(configOf(sqlSink, config), changes, { ...createPluginContext(), ...scope });
  }

  async check(config: Config = {}): Promise<readonly Finding[]> {
    const plugin = sourceNamed(this.server.sourceName);
    const parsed = configOf(plugin, { ...this.server.source(this.from), ...config });
    return (await plugin.check?.(parsed, createPluginContext({ connector: this.from }))) ?? [];
  }

  /** Gives the sink the new records of the source, after a way through JSON. */
  async deliver(source: SourceHarness, sink: SinkHarness): Promise<void> {
    const json = converterPlugins.find(({ name }) => name === 'json');
    if (json?.kind !== 'converter') throw new Error('the converter json is missing');
    const converter = await json.create(configOf(json, {}), { ...createPluginContext(), isKey: false });
    const copied = async ({ schema, value }: SchemaAndValue): Promise<SchemaAndValue> => {
      const encoded = await converter.encode('topic', schema, value);
      return converter.decode('topic', encoded === null ? null : Buffer.from(encoded), []);
    };
    for (const record of source.records.slice(this.#delivered.get(source))) {
      const key = await copied({ schema: record.keySchema, value: record.key });
      const { schema, value } = await copied({ schema: record.valueSchema, value: record.value });
      sink.append([
        {
          topic: record.topic,
          headers: record.headers,
          key: key.value,
          keySchema: key.schema,
          value,
          valueSchema: schema,
        },
      ]);
    }
    this.#delivered.set(source, source.records.length);
    await sink.deliver();
    await sink.flush();
  }

  /** Reads until the source has published all that is committed. It needs the table that `withMarks` creates. */
  async catchUp(source: SourceHarness): Promise<void> {
    const [id, start] = [++this.#marks, source.records.length];
    await this.run(`insert into FROM.marks values (${id})`);
    const isMark = ({ topic, key }: ConnectRecord): boolean => topic.endsWith('.marks') && (key as Row)['id'] === id;
    // A snapshot may have the mark before it has the other tables.
    await source.readUntil(() => source.records.slice(start).some(isMark));
    if (eventsOf(source.records.slice(start).filter(isMark))[0]?.op === 'r') await this.catchUp(source);
  }

  /** Reads until the source has reviewed the catalog, which precedes each snapshot. */
  review(source: SourceHarness): Promise<void> {
    return this.snapshot(source, `${this.from}.marks`);
  }

  /** The mark ends the source's wait for changes, so that it sees the request at once. */
  async snapshot(source: SourceHarness, table: string): Promise<void> {
    await this.run(`insert into FROM.marks values (${++this.#marks})`);
    await source.snapshot(table);
  }

  /** Reads until the source has reviewed the catalog, and has ended its automatic copies. */
  async settle(source: SourceHarness): Promise<void> {
    const isHealing = (): boolean => /will copy it again|is being copied/.test(source.warnings.join());
    await this.catchUp(source);
    do {
      await source.readUntil(() => !isHealing());
      await this.review(source);
    } while (isHealing());
  }

  /** A started source, after these statements. */
  async withMarks(statements: string, config: Config = {}): Promise<SourceHarness> {
    await this.run(`create table FROM.marks (id int primary key); ${statements}`);
    const source = this.source({ 'heartbeat.interval.ms': '0', ...config });
    await source.start();
    await this.catchUp(source);
    return source;
  }

  async expectEqual(table: string): Promise<void> {
    const rows = (schema: string): Promise<Row[]> => this.server.rows(`${schema}.${this.server.quote(table)}`);
    deepStrictEqual(await rows(this.to), await rows(this.from));
  }

  /** Whether the server is a PostgreSQL that publishes stored generated columns. */
  async logsStoredColumns(): Promise<boolean> {
    const query = "select 1 where current_setting('server_version_num')::int >= 180000";
    return this.server.isPostgres && (await this.run(query)).length > 0;
  }

  /** Waits until the query has a row. */
  until(sentence: string, query: string): Promise<unknown> {
    return until(sentence, async () => (await this.run(query)).length > 0, 60_000);
  }

  async end(): Promise<void> {
    for (const stop of this.#stops) await stop();
    // A server has few slots. One that is still active is dropped by a later trial.
    if (this.server.isPostgres)
      await this.server.run(
        `drop publication if exists ${this.from};
        select pg_drop_replication_slot(slot_name)::text from pg_replication_slots where not active and not temporary`,
      );
  }
}
