/** Finds the fields in the text of a schema at once. The parsers cannot do that, because they are loaded on demand. */

/** The types that each field can contain, by their names without a namespace. An array counts as its items. */
type FieldTypes = Map<string, string[]>;

export interface Outline {
  readonly root: readonly string[];
  /** Records, messages and maps. Those that share a name are left out. */
  readonly types: ReadonlyMap<string, FieldTypes>;
}

/** The only field of a map. */
export const anyKey = '*';

type Types = Map<string, FieldTypes>;

interface AvroObject {
  readonly type: AvroJson;
  readonly name: string;
  readonly items: AvroJson;
  readonly values: AvroJson;
  readonly fields: readonly AvroObject[];
}

type AvroJson = string | AvroJson[] | AvroObject;

export function shortName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** May throw for an invalid schema. */
export function avroOutline(text: string): Outline {
  const types: Types = new Map();
  const declared: string[] = [];
  const namesOf = (json: AvroJson): string[] => {
    if (typeof json === 'string') return [shortName(json)];
    if (Array.isArray(json)) return json.flatMap(namesOf);
    if (json.type === 'array') return namesOf(json.items);
    if (json.type === 'map') return mapOf(types, namesOf(json.values));
    if (json.type !== 'record' && json.type !== 'error') return namesOf(json.type);
    declared.push(shortName(json.name));
    for (const field of json.fields) addField(types, shortName(json.name), field.name, namesOf(field.type));
    return [shortName(json.name)];
  };
  return { root: namesOf(JSON.parse(text) as AvroJson), types: withoutNamesakes(types, declared) };
}

const protobufToken = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[\w.]+|\S/g;

/** Without `message`, the root is the first one in the text. A descriptor, or a text with the groups of proto2, has no root. */
export function protobufOutline(text: string, message: string | undefined): Outline {
  const tokens = (text.match(protobufToken) ?? []).filter((token) => !token.startsWith('/'));
  const types: Types = new Map();
  /** For each open brace, the message that gets the fields in it. */
  const scopes: (string | undefined)[] = [];
  const declared: string[] = [];
  for (const [index, token] of tokens.entries()) {
    const at = (distance: number): string => tokens[index + distance] ?? '';
    const scope = scopes.at(-1);
    if (token === '{' && at(-2) === 'message') {
      scopes.push(at(-1));
      declared.push(at(-1));
    } else if (token === '{') scopes.push(at(-2) === 'oneof' ? scope : undefined);
    else if (token === '}') scopes.pop();
    else if (token === '=' && scope !== undefined && /^\d/.test(at(1))) {
      if (at(-2) === 'group') return { root: [], types };
      const contained = at(-2) === '>' ? mapOf(types, [shortName(at(-3))]) : [shortName(at(-2))];
      addField(types, scope, jsonNameOf(tokens.slice(index - 1, tokens.indexOf(';', index))), contained);
    }
  }
  const root = message === undefined ? declared.slice(0, 1) : [shortName(message)];
  return { root, types: withoutNamesakes(types, declared) };
}

function withoutNamesakes(types: Types, declared: readonly string[]): Types {
  const seen = new Set<string>();
  for (const name of declared) {
    if (seen.has(name)) types.delete(name);
    seen.add(name);
  }
  return types;
}

function jsonNameOf([name = '', ...rest]: readonly string[]): string {
  const given = rest.includes('json_name') ? rest[rest.indexOf('json_name') + 2] : undefined;
  return given?.slice(1, -1) ?? name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

function mapOf(types: Types, values: readonly string[]): string[] {
  const name = `map ${types.size}`;
  addField(types, name, anyKey, values);
  return [name];
}

function addField(types: Types, type: string, field: string, contained: readonly string[]): void {
  const fields = types.get(type) ?? new Map<string, string[]>();
  types.set(type, fields.set(field, [...contained]));
}
