/** Pairs of Avro schemas. The second repeats the decisions of the first, except for a few. */
import type { SeededRandomness } from '@ottla/testing';

/** Chooses one of the items. `key` names the decision. */
type Choose = <T>(key: string, items: readonly T[]) => T;

const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const names = ['A', 'B', 'C', 'D', 'E', 'F'];
const defaults: Record<string, unknown> = {
  ...{ null: null, boolean: true, int: -1, long: 2, float: 1.5, double: 0.25, bytes: 'ÿ', string: 'a"\n' },
  ...{ array: [], map: {}, enum: 'X', fixed: 'ab', record: {} },
};

/** A few of the schemas are invalid, because a default or a union is wrong. */
export function avroPair(chance: SeededRandomness): [string, string] {
  const decisions = new Map<string, number>();
  const noise = chance.pick([0.02, 0.05, 0.15]);
  const choose: Choose = (key, items) => {
    const earlier = decisions.get(key);
    const index = earlier === undefined || chance.chance(noise) ? chance.below(items.length) : earlier;
    decisions.set(key, index);
    return items[index % items.length] as (typeof items)[number];
  };
  return [JSON.stringify(schemaOf(choose)), JSON.stringify(schemaOf(choose))];
}

function schemaOf(choose: Choose): unknown {
  const defined: string[] = [];
  return typeOf('', '', 0);

  function typeOf(key: string, namespace: string, depth: number): unknown {
    if (choose(`${key} union`, [true, true, true, false])) return branchOf(key, namespace, depth);
    const branches = ['', '1', '2']
      .filter((index) => choose(`${key}${index} branch`, [true, true, false]))
      .map((index) => branchOf(key + index, namespace, depth + 1));
    // Removing a second branch could remove a definition that a later field uses.
    return branches.filter((branch, index) => typeof branch !== 'string' || branches.indexOf(branch) === index);
  }

  function branchOf(key: string, namespace: string, depth: number): unknown {
    const leaves = ['primitive', 'primitive', 'primitive', 'decimal', 'enum', 'fixed', 'use'];
    const kinds = depth > 2 ? leaves : [...leaves, 'array', 'map', 'record', 'record'];
    const kind = choose(`${key} kind`, depth === 0 ? ['record', 'record', 'record', 'array', 'primitive'] : kinds);
    if (kind === 'array') return { items: typeOf(`${key}[`, namespace, depth + 1), type: kind };
    if (kind === 'map') return { type: kind, note: { b: 1, a: [] }, values: typeOf(`${key}{`, namespace, depth + 1) };
    if (kind === 'decimal') return { type: 'bytes', logicalType: kind, precision: 9, scale: choose(key, [0, 2]) };
    // By the specification, a name without a namespace cannot be used inside a namespace.
    const usable = defined.filter((name) => namespace === '' || name.includes('.'));
    if (kind === 'use' && usable.length > 0) return choose(`${key} use`, usable);
    if (kind === 'use' || kind === 'primitive') return choose(`${key} primitive`, primitives);
    return namedOf(kind, key, namespace, depth);
  }

  function namedOf(kind: string, key: string, enclosing: string, depth: number): unknown {
    const name = choose(`${key} name`, names);
    const namespace = choose(`${key} namespace`, [undefined, undefined, 'a', 'b.c']);
    const inner = namespace ?? enclosing;
    const full = inner === '' ? name : `${inner}.${name}`;
    if (defined.includes(full)) return full;
    defined.push(full);
    const aliases = choose(`${key} aliases`, [undefined, undefined, ['A', 'B', 'C'], ['a.A', 'b.c.D']]);
    const common = { name, aliases, namespace, type: kind, doc: choose(`${key} doc`, [undefined, 'ü']) };
    if (kind === 'fixed') return { ...common, size: choose(`${key} size`, [2, 4]) };
    if (kind === 'enum') {
      const symbols = ['X', ...['Y', 'Z'].filter((symbol) => choose(`${key} ${symbol}`, [true, false]))];
      return { ...common, symbols, default: choose(`${key} default`, [undefined, undefined, 'X']) };
    }
    const fields = ['p', 'q', 'r', 's'].filter((field) => choose(`${key}.${field} present`, [true, false]));
    return { ...common, fields: fields.map((field) => fieldOf(field, `${key}.${field}`, inner, depth)) };
  }

  function fieldOf(name: string, key: string, namespace: string, depth: number): unknown {
    const type = typeOf(key, namespace, depth + 1);
    const branch: unknown = Array.isArray(type) ? type.at(choose(`${key} of`, [0, -1])) : type;
    const kind = typeof branch === 'string' ? branch : ((branch as { type?: string } | undefined)?.type ?? '');
    // Java cannot check an object against a record that it is still reading, and refuses the valid schema.
    const mayRecurse = Array.isArray(type) && type.some((item) => typeof item === 'string' && /[A-F]$/.test(item));
    const allowsDefault = kind === 'record' ? depth === 1 && !mayRecurse : kind !== 'map' || !mayRecurse;
    const renamed = choose(`${key} rename`, ['no', 'no', 'no', 'no', 'no', 'alias', 'alias', 'yes']);
    return {
      aliases: renamed === 'alias' ? [name, ...(choose(`${key} clash`, names) === 'A' ? ['p'] : [])] : undefined,
      name: renamed === 'no' ? name : `${name}2`,
      default: choose(`${key} has default`, [false, allowsDefault]) ? defaults[kind] : undefined,
      order: choose(`${key} order`, [undefined, 'ascending', 'ignore']),
      type,
    };
  }
}
