/** Whether an Avro reader can read a writer's data, with the verdicts of Apache Avro's Java checker. */
import { Budget, PairMap } from '../budget.ts';
import { branchesTriedMax, incompatibilitiesMax } from '../limits.ts';
import { type Incompatibility, type Reading, rolesOf } from '../schema.ts';
import { excerpt } from '../schema-error.ts';
import {
  type AvroEnum,
  type AvroNamed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  simpleName,
} from './types.ts';

/** The writer's types that a reader's type also reads. */
const promotions: Partial<Record<AvroType['kind'], readonly AvroType['kind'][]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};

type Problems = readonly Incompatibility[];

/** Logical types do not count, as in Java: a changed decimal scale is compatible. */
export function avroProblems(reader: AvroType, writer: AvroType, reading: Reading): Incompatibility[] {
  return [...new Comparison(reading).run(reader, writer)];
}

class Comparison {
  readonly #budget = new Budget();
  readonly #problemsByPair = new PairMap<AvroType, Problems>();
  readonly #branches = new Map<AvroUnion, Map<string, AvroType[]>>();
  /** An ambiguous alias fails the whole check, also inside a branch that is not chosen. */
  readonly #ambiguous: Incompatibility[] = [];
  readonly #readerLabel: string;
  readonly #writerLabel: string;
  readonly #readerIsNew: boolean;

  constructor(reading: Reading) {
    [this.#readerLabel, this.#writerLabel] = rolesOf(reading);
    this.#readerIsNew = reading.reader === 'new';
  }

  run(reader: AvroType, writer: AvroType): Problems {
    return merged([
      this.#compare(reader, writer, 'name' in reader ? simpleName(reader.name) : 'schema'),
      this.#ambiguous,
    ]);
  }

  #compare(reader: AvroType, writer: AvroType, path: string): Problems {
    return this.#budget.nested(() => {
      if (reader.kind !== 'record' || writer.kind !== 'record') return this.#types(reader, writer, path);
      const known = this.#problemsByPair.get(reader, writer);
      if (known !== undefined) return known;
      // A recursive use of the pair counts as compatible.
      this.#problemsByPair.set(reader, writer, []);
      const problems = merged([this.#names(reader, writer, path), this.#fields(reader, writer, path)]);
      this.#problemsByPair.set(reader, writer, problems);
      return problems;
    });
  }

  #types(reader: AvroType, writer: AvroType, path: string): Problems {
    if (writer.kind === 'union') return merged(writer.branches.map((branch) => this.#compare(reader, branch, path)));
    if (reader.kind === 'union') return this.#union(reader, writer, path);
    if (reader.kind === 'array' && writer.kind === 'array')
      return this.#compare(reader.items, writer.items, `${path}[]`);
    if (reader.kind === 'map' && writer.kind === 'map') return this.#compare(reader.values, writer.values, `${path}{}`);
    if (reader.kind === 'enum' && writer.kind === 'enum')
      return [...this.#names(reader, writer, path), ...this.#symbols(reader, writer, path)];
    if (reader.kind === 'fixed' && writer.kind === 'fixed') {
      const reason = `The size is ${reader.size} in ${this.#readerLabel} and ${writer.size} in ${this.#writerLabel}.`;
      const size = { rule: 'FIXED_SIZE_MISMATCH', path, reason, remedy: 'Keep the size, or add another field.' };
      return [...this.#names(reader, writer, path), ...(reader.size === writer.size ? [] : [size])];
    }
    if (reader.kind === writer.kind || promotions[reader.kind]?.includes(writer.kind) === true) return [];
    const reason = `The type ${branchName(reader)} of ${this.#readerLabel} cannot read the type ${branchName(writer)} of ${this.#writerLabel}.`;
    const remedy = this.#readerIsNew
      ? `Keep ${branchName(writer)}, if necessary in a union, or add another field with a default.`
      : `Keep ${branchName(reader)}, and add another field for the new type.`;
    return [{ rule: 'TYPE_MISMATCH', path, reason, remedy }];
  }

  #union(reader: AvroUnion, writer: AvroType, path: string): Problems {
    const branches = this.#branchesOf(reader);
    const keys = 'name' in writer ? [`name ${simpleName(writer.name)}`, `alias ${writer.name}`] : ['unnamed'];
    let closest: Problems | undefined;
    const candidates = new Set(keys.flatMap((key) => branches.get(key) ?? []));
    // Java also tries the branches with other names, and can meet an ambiguous alias in one of them.
    for (const branch of reader.branches.length <= branchesTriedMax ? reader.branches : candidates) {
      const problems = this.#compare(branch, writer, path);
      if (problems.length === 0) return [];
      if (branch.kind === writer.kind && candidates.has(branch)) closest ??= problems;
    }
    const reason = `The union in ${this.#readerLabel} has no branch for the type ${branchName(writer)} of ${this.#writerLabel}.`;
    const remedy = this.#readerIsNew
      ? `Add ${branchName(writer)} to the union.`
      : `Leave ${branchName(writer)} out, and add another field for it.`;
    return closest ?? [{ rule: 'MISSING_UNION_BRANCH', path, reason, remedy }];
  }

  /** An index, so that two unions of a thousand records need a thousand comparisons and not a million. */
  #branchesOf(union: AvroUnion): Map<string, AvroType[]> {
    let index = this.#branches.get(union);
    if (index !== undefined) return index;
    index = new Map();
    for (const branch of union.branches) {
      const keys =
        'name' in branch
          ? [`name ${simpleName(branch.name)}`, ...branch.aliases.map((alias) => `alias ${alias}`)]
          : ['unnamed'];
      this.#budget.spend(keys.length);
      for (const key of keys) index.getOrInsert(key, []).push(branch);
    }
    this.#branches.set(union, index);
    return index;
  }

  #names(reader: AvroNamed, writer: AvroNamed, path: string): Problems {
    this.#budget.spend(reader.aliases.length);
    if (simpleName(reader.name) === simpleName(writer.name) || reader.aliases.includes(writer.name)) return [];
    const reason = `The ${reader.kind} is named ${reader.name} in ${this.#readerLabel} and ${writer.name} in ${this.#writerLabel}.`;
    const remedy = this.#readerIsNew ? `Keep the name, or add "aliases": ["${writer.name}"].` : 'Keep the name.';
    return [{ rule: 'NAME_MISMATCH', path, reason, remedy }];
  }

  #symbols(reader: AvroEnum, writer: AvroEnum, path: string): Problems {
    if (reader.default !== undefined) return [];
    // Comparing a symbol costs a small part of a step.
    this.#budget.spend((reader.symbols.length + writer.symbols.length) >> 3);
    const symbols = new Set(reader.symbols);
    const missing = writer.symbols.filter((symbol) => !symbols.has(symbol));
    if (missing.length === 0) return [];
    const reason = `The enum ${reader.name} in ${this.#readerLabel} lacks ${excerpt(missing.join(', '))} and has no default.`;
    const remedy = this.#readerIsNew
      ? 'Keep the symbols, or give the enum a "default".'
      : 'Register a version that gives the enum a "default" before you add symbols.';
    return [{ rule: 'MISSING_ENUM_SYMBOLS', path, reason, remedy }];
  }

  #fields(reader: AvroRecord, writer: AvroRecord, parent: string): Problems {
    this.#budget.spend(writer.fields.length);
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    return merged(
      reader.fields.map((field) => {
        this.#budget.spend(1 + field.aliases.length);
        const path = `${parent}.${field.name}`;
        const [match, second] = [field.name, ...field.aliases].flatMap((name) => written.get(name) ?? []);
        if (match !== undefined && second !== undefined) {
          const reason = `The field in ${this.#readerLabel} matches both ${match.name} and ${second.name} in ${this.#writerLabel}.`;
          const remedy = 'Remove the alias, or one of the two fields.';
          this.#ambiguous.push({ rule: 'AMBIGUOUS_ALIAS', path, reason, remedy });
        }
        if (match !== undefined) return this.#compare(field.type, match.type, path);
        if (field.default !== undefined) return [];
        const reason = `The field has no default in ${this.#readerLabel} and is missing from ${this.#writerLabel}.`;
        const remedy = this.#readerIsNew
          ? 'Give it a "default", or list its former name in "aliases".'
          : 'Keep the field, or first register a version that gives it a "default".';
        return [{ rule: 'READER_FIELD_MISSING_DEFAULT_VALUE', path, reason, remedy }];
      }),
    );
  }
}

function merged(lists: readonly Problems[]): Problems {
  const all = new Set<Incompatibility>();
  for (const list of lists)
    for (const problem of list) if (all.add(problem).size >= incompatibilitiesMax) return [...all];
  return [...all];
}
