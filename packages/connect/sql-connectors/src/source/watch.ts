/** The warnings of a change source. One about a table whose topic differs from it is stored, until the table is copied again. */

import { counted } from '@ottla/base';
import {
  ConnectConfigError,
  type Finding,
  type JsonObject,
  type SourceContext,
  type SourcePosition,
  warn,
} from '@ottla/connect';
import { fullName, nameKeyOf, type TableName } from '../database.ts';
import type { Filter } from './filter.ts';
import { topicNameOf } from './row-format.ts';

interface Watched {
  readonly table: TableName;
  offset: JsonObject;
  retract?: (() => void) | undefined;
}

export class Watch {
  readonly #server: string;
  readonly #context: SourceContext;
  readonly #store: (position: SourcePosition) => void;
  readonly #tables = new Map<string, Watched>();
  readonly #findings = new Map<string, () => void>();

  constructor(server: string, filter: Filter, context: SourceContext, store: (position: SourcePosition) => void) {
    this.#server = server;
    this.#context = context;
    this.#store = store;
    for (const { partition, offset } of context.positions) {
      const { schema, watched: name } = partition;
      if (typeof schema !== 'string' || typeof name !== 'string' || offset === null) continue;
      if (partition['server'] !== server || !filter.hasTable({ schema, name })) store({ partition, offset: null });
      else this.#show(Object.assign(this.#of({ schema, name }), { offset }));
    }
  }

  get tables(): TableName[] {
    return [...this.#tables.values()].map(({ table }) => table);
  }

  /** Shows these findings instead of the last ones. With `isStart`, an error is thrown. */
  report(findings: readonly Finding[], isStart: boolean): void {
    const errors = findings.filter(({ level }) => level === 'error').map(({ message }) => message);
    if (isStart && errors.length > 0) throw new ConnectConfigError(errors.join('\n'));
    const messages = new Set(findings.flatMap(({ level, message }) => (level === 'ok' ? [] : message)));
    for (const [message, retract] of this.#findings)
      if (!messages.has(message) && this.#findings.delete(message)) retract();
    for (const message of messages)
      if (!this.#findings.has(message)) this.#findings.set(message, warn(this.#context, message));
  }

  /** Adds the table. Its topic is stored only if it is not that of the default settings. */
  setTopic(table: TableName, topic: string, wasPublished: boolean): void {
    const watched = this.#of(table);
    const usual = topicNameOf(`${this.#server}.${fullName(table)}`);
    const { topic: old = usual, ...rest } = watched.offset;
    if (old === topic) return;
    this.#set(watched, topic === usual ? rest : { ...rest, topic });
    if (wasPublished) this.#advise(table, `${fullName(table)} has the new topic ${topic}, which lacks its older rows.`);
  }

  shapeOf(table: TableName): JsonObject | undefined {
    return this.#of(table).offset['shape'] as JsonObject | undefined;
  }

  setShape(table: TableName, shape: JsonObject | undefined): void {
    const watched = this.#of(table);
    const { shape: _, ...rest } = watched.offset;
    this.#set(watched, shape === undefined ? rest : { ...rest, shape });
  }

  warningOf(table: TableName): unknown {
    return this.#of(table).offset['warning'];
  }

  /** `reason` continues a sentence that begins with the table. */
  differs(table: TableName, reason: string): void {
    this.#advise(table, `${fullName(table)} ${reason}, which its topic does not show.`);
  }

  hasSurplus(table: TableName, keys: number): void {
    const found = `${fullName(table)} lacks ${counted(keys, 'key')} that its topic had before the snapshot.`;
    this.#advise(table, `${found} If nobody else writes that topic, they should be deleted.`);
  }

  setWarning(table: TableName, warning: string | undefined): void {
    const watched = this.#of(table);
    const { warning: old, ...rest } = watched.offset;
    if (old === warning) return;
    this.#set(watched, warning === undefined ? rest : { ...rest, warning });
    this.#show(watched);
  }

  #advise(table: TableName, problem: string): void {
    const command = ['ottla connect snapshot', ...[this.#context.connector, fullName(table)].map(shellWord)].join(' ');
    this.setWarning(table, `${problem} Run: ${command}`);
  }

  #of({ schema, name }: TableName): Watched {
    const table = { schema, name };
    const watched = this.#tables.get(nameKeyOf(table)) ?? { table, offset: {} };
    this.#tables.set(nameKeyOf(table), watched);
    return watched;
  }

  #set(watched: Watched, offset: JsonObject): void {
    const { schema, name } = watched.table;
    watched.offset = offset;
    const partition = { server: this.#server, schema, watched: name };
    this.#store({ partition, offset: Object.keys(offset).length === 0 ? null : offset });
  }

  #show(watched: Watched): void {
    const { warning } = watched.offset;
    watched.retract?.();
    watched.retract = typeof warning === 'string' ? warn(this.#context, warning) : undefined;
  }
}

function shellWord(text: string): string {
  return /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
