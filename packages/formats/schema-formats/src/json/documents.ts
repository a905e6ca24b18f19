/** Finds the target of a `$ref` in a schema and its references. An address is only a name: nothing is fetched. */
import type { Budget } from '../budget.ts';
import { isList, isObject, type Json, type JsonObject } from '../json-text.ts';
import { excerpt, refuse } from '../schema-error.ts';
import { below, type JsonDraft, keysOfPointer, type Located } from './types.ts';

/** A subschema with what it inherits from its document. */
export interface Subschema extends Located {
  readonly base: string;
  readonly draft: JsonDraft;
}

/** The keywords whose value is a schema or a list of schemas. */
export const schemaKeywords: readonly string[] = [
  ...['allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else', 'items', 'prefixItems', 'contains', 'propertyNames'],
  ...['additionalItems', 'additionalProperties', 'unevaluatedItems', 'unevaluatedProperties'],
];

/** The keywords whose value has schemas by name. */
export const schemaMapKeywords: readonly string[] = [
  ...['properties', 'patternProperties', 'dependencies', 'dependentSchemas', 'definitions', '$defs'],
];

const defaultBase = 'schema://document/';
const metaSchema = /^https?:\/\/json-schema\.org\//;

export function draftOf(document: Json, fallback: JsonDraft): JsonDraft {
  const address = isObject(document) ? document.get('$schema') : undefined;
  const [, old, modern] =
    /draft-0([467])|draft\/(2019-09|2020-12)/.exec(typeof address === 'string' ? address : '') ?? [];
  return (old ?? modern ?? fallback) as JsonDraft;
}

export class Documents {
  readonly root: Subschema;
  readonly #byAddress = new Map<string, Subschema>();
  readonly #byName = new Map<string, Subschema>();
  readonly #budget: Budget;

  constructor(document: Json, references: ReadonlyMap<string, Json>, budget: Budget) {
    this.#budget = budget;
    const draft = draftOf(document, '7');
    this.root = this.#entered({ source: document, path: '#', base: defaultBase, draft });
    this.#add(defaultBase, this.root);
    this.#index(this.root);
    for (const [name, source] of references) {
      const base = this.#absolute(name, this.root.base) ?? this.#absolute(name, defaultBase) ?? defaultBase;
      const referenced = this.#entered({ source, path: `${name}#`, base, draft: draftOf(source, draft) });
      this.#byName.set(name.replace(/^\.\//, ''), referenced);
      this.#add(base, referenced);
      this.#index(referenced);
    }
  }

  /** The value under a key or index, if there is one. */
  child(parent: Subschema, key: string | number): Subschema | undefined {
    const { source: outer, path } = parent;
    const source = isObject(outer) ? outer.get(String(key)) : isList(outer) ? outer[Number(key)] : undefined;
    return source === undefined ? undefined : this.#entered({ ...parent, source, path: below(path, key) });
  }

  resolve(from: Subschema, reference: string): Subschema {
    const [address = '', fragment = ''] = reference.split('#');
    const absolute = address === '' ? from.base : this.#absolute(address, from.base);
    const document = this.#byAddress.get(absolute ?? '') ?? this.#byName.get(address.replace(/^\.\//, ''));
    if (document === undefined && metaSchema.test(address)) return { ...from, source: true };
    if (document === undefined)
      refuse(
        from.path,
        `'${excerpt(address)}' is unknown and is not fetched; register it, and add a reference with this name`,
      );
    const found = /^\/|^$/.test(fragment)
      ? this.#pointed(document, fragment)
      : this.#byAddress.get(`${document.base}#${fragment}`);
    return found ?? refuse(from.path, `the reference '${excerpt(reference)}' points to nothing`);
  }

  #pointed(document: Subschema, pointer: string): Subschema | undefined {
    const keys = keysOfPointer(pointer);
    const walk = (all: readonly string[]): Subschema | undefined =>
      all.reduce<Subschema | undefined>((at, key) => at && this.child(at, key), document);
    // Confluent's registry also finds `#/$defs/A` under `definitions`.
    return walk(keys) ?? (keys[0] === '$defs' ? walk(['definitions', ...keys.slice(1)]) : undefined);
  }

  /** An `$id` changes the base of the references below it. */
  #entered(subschema: Subschema): Subschema {
    const [address = ''] = idOf(subschema)?.split('#') ?? [];
    return address === ''
      ? subschema
      : { ...subschema, base: this.#absolute(address, subschema.base) ?? subschema.base };
  }

  #absolute(address: string, base: string): string | undefined {
    this.#budget.spend(1 + ((address.length + base.length) >> 6));
    return URL.canParse(address, base) ? new URL(address, base).href.replace(/#.*/s, '') : undefined;
  }

  #add(address: string, subschema: Subschema): void {
    this.#budget.spend(address.length >> 8);
    if (!this.#byAddress.has(address)) this.#byAddress.set(address, subschema);
  }

  #index(subschema: Subschema | undefined): void {
    if (subschema === undefined) return;
    const { source, base } = subschema;
    if (isList(source)) for (const index of source.keys()) this.#index(this.child(subschema, index));
    if (!isObject(source)) return;
    const id = idOf(subschema);
    if (id !== undefined) this.#add(base, subschema);
    for (const anchor of [id?.split('#')[1], source.get('$anchor'), source.get('$dynamicAnchor')])
      if (typeof anchor === 'string') this.#add(`${base}#${anchor}`, subschema);
    // The first of two equal ids counts, and that must be the same one in the normalized form.
    for (const keyword of [...source.keys()].sort()) {
      const value = source.get(keyword);
      if (schemaKeywords.includes(keyword)) this.#index(this.child(subschema, keyword));
      if (!schemaMapKeywords.includes(keyword) || !isObject(value)) continue;
      const members = { ...subschema, source: value, path: below(subschema.path, keyword) };
      for (const name of [...value.keys()].sort()) this.#index(this.child(members, name));
    }
  }
}

function idOf({ source, draft }: Subschema): string | undefined {
  const id = isObject(source) ? idIn(source, draft) : undefined;
  return typeof id === 'string' ? id : undefined;
}

const idIn = (source: JsonObject, draft: JsonDraft): Json | undefined =>
  source.get('$id') ?? (draft === '4' ? source.get('id') : undefined);
