/** Which tables and columns a source reads. */
import { messageOf } from '@ottla/base';
import { ConnectConfigError } from '@ottla/connect';
import { RE2JS } from 're2js';
import { fullName, type TableName } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import { type ChangeConfig, offsetsTableDefault } from '../settings.ts';

export class Filter {
  readonly #schema: (name: string) => boolean;
  readonly #table: (name: string) => boolean;
  readonly #column: (name: string) => boolean;
  readonly #known = new Map<string, boolean>();

  constructor(config: ChangeConfig) {
    const of = (part: 'schema' | 'table' | 'column') => {
      const included = matcherOf(`${part}.include.list`, config[`${part}.include.list`]);
      const excluded = matcherOf(`${part}.exclude.list`, config[`${part}.exclude.list`]);
      return (name: string) => (included?.(name) ?? true) && excluded?.(name) !== true;
    };
    [this.#schema, this.#table, this.#column] = [of('schema'), of('table'), of('column')];
  }

  hasTable(table: TableName): boolean {
    const key = `${table.schema}\0${table.name}`;
    let has = this.#known.get(key);
    if (has === undefined) {
      // Publishing the offsets of a sink in the same database could feed that sink for ever.
      has = table.name !== offsetsTableDefault && this.#schema(table.schema) && this.#table(fullName(table));
      if (this.#known.size >= cachedShapesMax) this.#known.clear();
      this.#known.set(key, has);
    }
    return has;
  }

  hasColumn(table: TableName, column: string): boolean {
    return this.#column(`${fullName(table)}.${column}`);
  }
}

/** Whether a whole name matches one of the patterns, in any case. Undefined without patterns. */
export function matcherOf(setting: string, patterns: readonly string[]): ((name: string) => boolean) | undefined {
  if (patterns.length === 0) return undefined;
  const compiled = patterns.map((pattern) => {
    try {
      return RE2JS.compile(pattern, RE2JS.CASE_INSENSITIVE | RE2JS.DOTALL);
    } catch (cause) {
      throw new ConnectConfigError(`${pattern} in ${setting} is no regular expression: ${messageOf(cause)}`, { cause });
    }
  });
  return (name) => compiled.some((pattern) => pattern.matches(name));
}
