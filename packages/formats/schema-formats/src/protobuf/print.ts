/** Writes a syntax tree in the layout of Confluent's registry, without comments. */
import { byText } from '../json-text.ts';
import { wordDefault } from './check.ts';
import {
  type Declaration,
  type EnumNode,
  type ExtendNode,
  enumNumberMax,
  type FieldNode,
  type FileNode,
  fieldNumberMax,
  isEdition,
  isSet,
  jsonNameOf,
  type MessageNode,
  type MethodType,
  type OptionNode,
  type OptionValue,
  type RangeNode,
  type Scope,
  type ServiceNode,
  type TypeName,
} from './syntax.ts';
import { escaped } from './tokens.ts';

/** What the normalized form needs from the linker. */
export interface Normalizing {
  /** The same options with full names, and one value for each. */
  options(options: readonly OptionNode[]): readonly OptionNode[];
  /** The message with `map_entry` that a type stands for. */
  mapEntry(type: TypeName): MessageNode | undefined;
}

/** The normalized form sorts fields, imports and options and has full names. Messages keep their order: records refer to it. */
export function printProto(file: FileNode, normalizing?: Normalizing): string {
  return new Printer(file, normalizing).file();
}

/** A value in Protobuf's text format. */
export function printValue(value: OptionValue, normalize = false): string {
  if (value.kind === 'word') return value.text;
  if (value.kind === 'string') return `"${escaped(value.bytes)}"`;
  if (value.kind === 'list')
    return enclosed(
      '[',
      value.items.map((item) => printValue(item, normalize)),
      ']',
    );
  const fields = normalize ? [...value.fields].sort(([a], [b]) => byText(a, b)) : [...value.fields];
  return enclosed(
    '{',
    fields.map(([key, field]) => `${key}: ${printValue(field, normalize)}`),
    '}',
  );
}

const headOf = (keyword: string, { visibility, name }: Declaration): string =>
  `${visibility === undefined ? '' : `${visibility} `}${keyword} ${name}`;

class Printer {
  readonly #file: FileNode;
  readonly #normalizing: Normalizing | undefined;

  constructor(file: FileNode, normal: Normalizing | undefined) {
    this.#file = file;
    this.#normalizing = normal;
  }

  file(): string {
    const { syntax, package: name, imports, options, services } = this.#file;
    const omitted = syntax === undefined || (syntax === 'proto2' && this.#normalizing !== undefined);
    const importLines = [undefined, 'public', 'weak', 'option'].flatMap((kind) => {
      const paths = new Set(imports.filter(({ modifier }) => modifier === kind).map(({ path }) => path));
      const start = kind === undefined ? 'import' : `import ${kind}`;
      return this.#sorted([...paths], byText).map((path) => `${start} "${escaped(Buffer.from(path))}";\n`);
    });
    return (
      (omitted ? '' : `${isEdition(syntax) ? 'edition' : 'syntax'} = "${syntax}";\n`) +
      (name === undefined ? '' : `package ${name};\n`) +
      sections([
        importLines,
        this.#statements(options),
        this.#types(this.#file),
        this.#extends(this.#file.extends),
        services.map((service) => this.#service(service)),
      ])
    );
  }

  #sorted<T>(items: readonly T[], compare: (a: T, b: T) => number): readonly T[] {
    return this.#normalizing === undefined ? items : items.toSorted(compare);
  }

  #name(type: TypeName): string {
    return this.#normalizing === undefined ? type.text : (type.resolved ?? type.text);
  }

  #types({ messages, enums }: Pick<Scope, 'messages' | 'enums'>): string[] {
    return [
      ...messages
        .filter(({ options }) => this.#normalizing === undefined || !isSet(options, 'map_entry'))
        .map((message) => this.#message(headOf('message', message), message)),
      ...enums.map((node) => this.#enum(node)),
    ];
  }

  #message(head: string, message: MessageNode): string {
    const members = Map.groupBy(this.#sorted(message.fields, byNumber), ({ oneof }) => oneof);
    const oneofs = [...members].flatMap(([oneof, fields]) =>
      oneof === undefined
        ? []
        : block(`oneof ${oneof.name}`, [this.#statements(oneof.options), ...this.#fields(fields)]),
    );
    const [plain, groups] = this.#fields(members.get(undefined) ?? []);
    const extensions = message.extensions.flatMap(({ ranges, options }) =>
      (this.#normalizing === undefined ? [ranges] : ranges.map((range) => [range])).map((ranges) => ({
        ranges,
        options,
      })),
    );
    // In message indexes, Java does not count the entry that `map<>` implies, and others do. They agree if the entries come last.
    const early = plain.some((line) => line.startsWith('map<')) ? message.messages : [];
    return block(head, [
      this.#reserved(message.reserved, fieldNumberMax),
      this.#statements(message.options),
      this.#types({ messages: early, enums: [] }),
      plain,
      oneofs,
      groups,
      this.#sorted(extensions, (a, b) => byStart(a.ranges, b.ranges)).map(
        ({ ranges, options }) => `extensions ${this.#ranges(ranges, fieldNumberMax)}${this.#list(options)};\n`,
      ),
      this.#extends(message.extends),
      this.#types({ messages: message.messages.slice(early.length), enums: message.enums }),
    ]);
  }

  #fields(fields: readonly FieldNode[]): [plain: string[], groups: string[]] {
    const [plain, groups]: [string[], string[]] = [[], []];
    for (const field of fields) (field.group === undefined ? plain : groups).push(this.#field(field));
    return [plain, groups];
  }

  #field(field: FieldNode): string {
    const { name, type, group, jsonName, at } = field;
    let value = field.default;
    if (value?.kind === 'word' && this.#normalizing !== undefined)
      value = { kind: 'word', text: wordDefault(value.text, type.text) ?? value.text };
    const special: OptionNode[] = value === undefined ? [] : [{ name: ['default'], value, at }];
    if (jsonName !== undefined && (this.#normalizing === undefined || jsonName !== jsonNameOf(name)))
      special.push({ name: ['json_name'], value: { kind: 'string', bytes: Buffer.from(jsonName) }, at });
    const end = `= ${field.number}${this.#list(field.options, special)}`;
    const label = field.label === undefined ? '' : `${field.label} `;
    if (group !== undefined) return this.#message(`${label}group ${group.name} ${end}`, group);
    const [key, item] = this.#normalizing?.mapEntry(type)?.fields.toSorted(byNumber) ?? [];
    const mapKey = key?.type.text ?? field.mapKey;
    if (mapKey === undefined) return `${label}${this.#name(type)} ${name} ${end};\n`;
    return `map<${mapKey}, ${this.#name(item?.type ?? type)}> ${name} ${end};\n`;
  }

  #enum(node: EnumNode): string {
    const { reserved, options, values } = node;
    // The first number is the default, so it stays in front.
    const rank = ({ number }: { number: number }): number => Number(number !== values[0]?.number);
    const lines = this.#sorted(values, (a, b) => rank(a) - rank(b) || byNumber(a, b) || byText(a.name, b.name)).map(
      (value) => `${value.name} = ${value.number}${this.#list(value.options)};\n`,
    );
    return block(headOf('enum', node), [
      [...this.#reserved(reserved, enumNumberMax), ...this.#statements(options), ...lines],
    ]);
  }

  #extends(nodes: readonly ExtendNode[]): string[] {
    const merged = new Map<unknown, { name: string; fields: FieldNode[] }>();
    for (const node of nodes) {
      const name = this.#name(node.extendee);
      const key = this.#normalizing === undefined ? node : name;
      const entry = merged.getOrInsert(key, { name, fields: [] });
      for (const field of node.fields) entry.fields.push(field);
    }
    return Array.from(merged.values(), ({ name, fields }) =>
      block(`extend ${name}`, [this.#sorted(fields, byNumber).map((field) => this.#field(field))]),
    );
  }

  #service({ name, options, methods }: ServiceNode): string {
    const typeOf = ({ stream, type }: MethodType): string => `(${stream ? 'stream ' : ''}${this.#name(type)})`;
    const lines = methods.map((method) => {
      const head = `rpc ${method.name} ${typeOf(method.input)} returns ${typeOf(method.output)}`;
      const statements = this.#statements(method.options);
      return `${statements.length === 0 ? head : block(head, [statements]).trimEnd()};\n`;
    });
    return block(`service ${name}`, [this.#statements(options), lines]);
  }

  #reserved(statements: readonly (readonly (RangeNode | string)[])[], max: number): string[] {
    const lists = this.#normalizing === undefined ? statements : statements.flat().map((item) => [item]);
    return this.#sorted(lists, byStart).map((items) => `reserved ${this.#ranges(items, max)};\n`);
  }

  #ranges(items: readonly (RangeNode | string)[], max: number): string {
    const textOf = (item: RangeNode | string): string => {
      if (typeof item === 'string') return isEdition(this.#file.syntax) ? item : `"${item}"`;
      const last = item.to === 'max' ? max : item.to;
      if (last === undefined || (last === item.from && this.#normalizing !== undefined)) return String(item.from);
      return `${item.from} to ${last === max ? 'max' : last}`;
    };
    return items.map(textOf).join(', ');
  }

  #options(options: readonly OptionNode[], special: readonly OptionNode[]): string[] {
    const all = this.#normalizing?.options(options) ?? options;
    const keyOf = ({ name }: OptionNode): string => name[0]?.replace('(', '') ?? '';
    return [...this.#sorted(all, (a, b) => byText(keyOf(a), keyOf(b))), ...special].map(
      ({ name, value }) => `${name.join('.')} = ${printValue(value, this.#normalizing !== undefined)}`,
    );
  }

  #statements(options: readonly OptionNode[]): string[] {
    return this.#options(options, []).map((option) => `option ${option};\n`);
  }

  #list(options: readonly OptionNode[], special: readonly OptionNode[] = []): string {
    const items = this.#options(options, special);
    if (items.length === 0) return '';
    return items.length === 1 ? ` [${items.join()}]` : ` ${enclosed('[', items, ']')}`;
  }
}

const byNumber = (a: { number: number }, b: { number: number }): number => a.number - b.number;

/** Numbers come before names. */
function byStart([a = '']: readonly (RangeNode | string)[], [b = '']: readonly (RangeNode | string)[]): number {
  if (typeof a === 'string') return typeof b === 'string' ? byText(a, b) : 1;
  return typeof b === 'string' ? -1 : a.from - b.from;
}

const indented = (text: string): string => text.replace(/[^\n]*\n/g, '  $&');

const sections = (all: readonly (readonly string[])[], each = (text: string): string => text): string =>
  all.map((lines) => (lines.length === 0 ? '' : `\n${each(lines.join(''))}`)).join('');

const block = (head: string, all: readonly (readonly string[])[]): string => `${head} {${sections(all, indented)}}\n`;

const enclosed = (opening: string, items: readonly string[], closing: string): string =>
  `${opening}\n${items.length === 0 ? '' : indented(`${items.join(',\n')}\n`)}${closing}`;
