/** Finds the target of a `$ref` in a schema and the schemas that it references. No address is ever fetched. */
import { type JsonSchema, keysOfPointer } from '../../json/types.ts';
import { type Fields, fail, isFields } from '../codec.ts';
import { plainOf } from '../exact-json.ts';

/** The address of a document without `$id`. */
const rootAddress = 'schema://registry/root.json';
/** The values of these keywords are data, in which `$id` means nothing. */
const dataKeywords = new Set(['const', 'enum', 'default', 'examples']);
/** The values of these keywords have users' names as their keys. */
const nameKeywords = new Set([
  'properties',
  'patternProperties',
  'definitions',
  '$defs',
  'dependencies',
  'dependentSchemas',
]);

export class References {
  readonly root: unknown;
  readonly #idKeyword: string;
  readonly #byAddress = new Map<string, unknown>();
  readonly #byName = new Map<string, unknown>();
  readonly #bases = new Map<unknown, string>();

  constructor({ document, references, draft }: JsonSchema) {
    this.#idKeyword = draft === '4' ? 'id' : '$id';
    this.root = plainOf(document, BigInt);
    for (const [name, json] of references) {
      const referenced = plainOf(json, BigInt);
      this.#byName.set(name, referenced);
      this.#add(referenced, addressOf(name, rootAddress));
    }
    this.#add(this.root, rootAddress);
  }

  /** The schema that `reference` names, as seen from the schema that contains it. */
  resolve(reference: string, from: Fields): unknown {
    const [name = '', fragment = ''] = reference.split('#');
    const address = addressOf(name, this.#bases.get(from) ?? rootAddress);
    let target = this.#byAddress.get(address) ?? this.#byName.get(name);
    if (fragment !== '' && !fragment.startsWith('/'))
      target = this.#byAddress.get(`${this.#bases.get(target) ?? address}#${fragment}`);
    else
      for (const key of keysOfPointer(fragment))
        target =
          typeof target === 'object' && target !== null && Object.hasOwn(target, key)
            ? (target as Fields)[key]
            : undefined;
    return target ?? fail(`the schema has a $ref to ${reference}, which is not among its references`);
  }

  #add(document: unknown, address: string): void {
    this.#byAddress.set(address, document);
    this.#walk(document, address);
  }

  #walk(schema: unknown, outerBase: string): void {
    if (Array.isArray(schema)) for (const item of schema) this.#walk(item, outerBase);
    if (!isFields(schema)) return;
    const id = schema[this.#idKeyword];
    const [name = '', fragment = ''] = typeof id === 'string' ? id.split('#') : [];
    const base = addressOf(name, outerBase);
    this.#bases.set(schema, base);
    if (name !== '') this.#byAddress.set(base, schema);
    for (const anchor of [fragment, schema['$anchor'], schema['$dynamicAnchor']])
      if (typeof anchor === 'string' && anchor !== '') this.#byAddress.set(`${base}#${anchor}`, schema);
    for (const [keyword, value] of Object.entries(schema))
      if (!dataKeywords.has(keyword))
        this.#walk(nameKeywords.has(keyword) && isFields(value) ? Object.values(value) : value, base);
  }
}

const addressOf = (name: string, base: string): string =>
  name === '' ? base : URL.canParse(name, base) ? new URL(name, base).href : name;
