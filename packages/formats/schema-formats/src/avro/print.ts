/** Writes Avro schemas as Apache Avro's Java library does, because Confluent's registry stores that text. */
import { byText, type Json, JsonNumber, type JsonObject, printJson } from '../json-text.ts';
import { nestingDepthMax } from '../limits.ts';
import { SchemaError } from '../schema-error.ts';
import { type AvroField, type AvroNamed, type AvroType, avroPrimitives, namespaceOf, simpleName } from './types.ts';

export interface AvroPrinting {
  /** Whether a type is defined elsewhere, so that only its name is written. */
  isReferenced(type: AvroNamed): boolean;
  /** Whether any type has this full name. */
  exists(name: string): boolean;
  /** Sorts attributes and aliases. */
  readonly normalize: boolean;
}

const keywords: readonly string[] = [...avroPrimitives, 'record', 'enum', 'array', 'map', 'union', 'fixed'];
const logicalKeys = ['logicalType', 'precision', 'scale'];

/** JSON without spaces. A named type is defined where it is first used. */
export function printAvro(root: AvroType, printing: AvroPrinting): string {
  const { normalize } = printing;
  const written = new Set<string>();
  return print(root, '', 0);

  function print(type: AvroType, namespace: string, depth: number): string {
    // A type is printed in full at its first use, which can nest it deeper than in the source. The result must still be parseable.
    if (depth > nestingDepthMax)
      throw new SchemaError('SCHEMA_TOO_COMPLEX', `the types of the schema need more than ${nestingDepthMax} levels`);
    if (type.kind === 'union') return `[${type.branches.map((branch) => print(branch, namespace, depth + 1)).join()}]`;
    if ('name' in type) {
      if (written.has(type.name) || printing.isReferenced(type)) return JSON.stringify(useOf(type.name, namespace));
      written.add(type.name);
      return definitionOf(type, namespace, depth);
    }
    const start = `{"type":"${type.kind}"`;
    const end = `${attributes(type.properties)}}`;
    if (type.kind === 'array') return `${start},"items":${print(type.items, namespace, depth + 1)}${end}`;
    if (type.kind === 'map') return `${start},"values":${print(type.values, namespace, depth + 1)}${end}`;
    return type.properties.size === 0 ? `"${type.kind}"` : start + end;
  }

  function useOf(name: string, namespace: string): string {
    if (!name.includes('.')) return namespace !== '' && printing.exists(`${namespace}.${name}`) ? `.${name}` : name;
    return relativeTo(namespace, name);
  }

  function definitionOf(type: AvroNamed, enclosing: string, depth: number): string {
    const namespace = namespaceOf(type.name);
    const kind = type.kind === 'record' && type.error && !normalize ? 'error' : type.kind;
    const aliases = type.aliases.map((alias) =>
      alias.includes('.') || namespace === '' ? relativeTo(namespace, alias) : `.${alias}`,
    );
    return [
      `{"type":"${kind}","name":${JSON.stringify(simpleName(type.name))}`,
      member('namespace', namespace === enclosing ? undefined : namespace),
      member('doc', normalize && type.doc === '' ? undefined : type.doc),
      type.kind === 'fixed' ? `,"size":${type.size}` : '',
      type.kind === 'enum' ? member('symbols', type.symbols) + member('default', type.default) : '',
      type.kind === 'record'
        ? `,"fields":[${type.fields.map((field) => fieldOf(field, namespace, depth)).join()}]`
        : '',
      attributes(type.properties),
      aliasList(aliases),
      '}',
    ].join('');
  }

  function fieldOf(field: AvroField, namespace: string, depth: number): string {
    return [
      `{"name":${JSON.stringify(field.name)},"type":${print(field.type, namespace, depth + 3)}`,
      member('doc', field.doc),
      member('default', normalize ? normalDefault(field) : field.default),
      member('order', field.order === 'ascending' ? undefined : field.order),
      aliasList(field.aliases),
      attributes(field.properties),
      '}',
    ].join('');
  }

  function aliasList(aliases: readonly string[]): string {
    return aliases.length === 0 ? '' : member('aliases', normalize ? aliases.toSorted(byText) : aliases);
  }

  function attributes(properties: JsonObject): string {
    const keys = [...properties.keys()];
    const first = properties.has('logicalType') ? logicalKeys : [];
    const ordered = normalize ? new Set([...first, ...keys.sort(byText)]) : keys;
    return Array.from(ordered, (key) => member(key, properties.get(key))).join('');
  }

  function member(key: string, value: Json | undefined): string {
    return value === undefined
      ? ''
      : `,${JSON.stringify(key)}:${printJson(value, normalize ? 'sorted' : 'as written')}`;
  }
}

function relativeTo(namespace: string, name: string): string {
  return namespaceOf(name) === namespace && !keywords.includes(simpleName(name)) ? simpleName(name) : name;
}

/** `1`, `1.0` and `1e0` are the same default of a floating-point field. */
function normalDefault({ type, default: value }: AvroField): Json | undefined {
  if (!(value instanceof JsonNumber) || (type.kind !== 'float' && type.kind !== 'double')) return value;
  const number = Number(value.text);
  if (!Number.isFinite(number) || number === 0) return number === 0 && !value.text.startsWith('-') ? zero : value;
  return new JsonNumber(Number.isInteger(number) ? number.toFixed(1) : String(number));
}

const zero = new JsonNumber('0.0');
