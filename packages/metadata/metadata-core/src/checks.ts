/**
 * Declares the type of a value together with its check at run time. Commands are declared this way, because the metadata leader gets them
 * from other nodes as JSON, and plans only valid ones. A check ignores unknown fields, so a newer node can send more.
 *
 * @example
 * export const DeleteKey = variant('delete', { path: text() });
 * export type DeleteKey = TypeOf<typeof DeleteKey>; // { readonly kind: 'delete'; readonly path: string }
 */

export interface Check<T> {
  readonly accepts: (value: unknown) => value is T;
}

/** The check of a field that may be missing in its object. */
export interface OptionalCheck<T> extends Check<T | undefined> {
  readonly isOptional: true;
}

/** The type of the values that a check accepts. */
export type TypeOf<C> = C extends Check<infer T> ? T : never;

/** The type of an object with one field for each check of the table. */
export type ObjectOf<Table> = Merged<
  { readonly [Name in keyof Table as Table[Name] extends IsOptional ? never : Name]: TypeOf<Table[Name]> } & {
    readonly [Name in keyof Table as Table[Name] extends IsOptional ? Name : never]?: TypeOf<Table[Name]>;
  }
>;
type IsOptional = Pick<OptionalCheck<unknown>, 'isOptional'>;
type Merged<T> = { [Name in keyof T]: T[Name] };

type CheckTable = Readonly<Record<string, Check<unknown>>>;

/** A safe integer, which may be negative. `T` is its brand, such as `BrokerId`. */
export function integer<T extends number = number>(): Check<T> {
  return checkThat(Number.isSafeInteger);
}

/** Any number, also a fraction or NaN. */
export function double(): Check<number> {
  return checkThat((value) => typeof value === 'number');
}

/** A string. `T` is its brand, such as `TopicId`. */
export function text<T extends string = string>(): Check<T> {
  return checkThat((value) => typeof value === 'string');
}

export function flag(): Check<boolean> {
  return checkThat((value) => typeof value === 'boolean');
}

export function bytes(): Check<Uint8Array> {
  return checkThat((value) => value instanceof Uint8Array);
}

export function oneOf<const Values extends readonly unknown[]>(...values: Values): Check<Values[number]> {
  return checkThat((value) => values.includes(value));
}

export function either<One, Other>(one: Check<One>, other: Check<Other>): Check<One | Other> {
  return checkThat((value) => one.accepts(value) || other.accepts(value));
}

export function orNull<T>(check: Check<T>): Check<T | null> {
  return either(check, oneOf(null));
}

/** A field that may be undefined. The compiler still requires it, so that each sender decides. */
export function orUndefined<T>(check: Check<T>): Check<T | undefined> {
  return either(check, oneOf(undefined));
}

/** A field that a sender may leave out. */
export function optional<T>(check: Check<T>): OptionalCheck<T> {
  return { ...orUndefined(check), isOptional: true };
}

export function list<T>(item: Check<T>): Check<readonly T[]> {
  return checkThat((value) => Array.isArray(value) && value.every(item.accepts));
}

/** A map with strings as keys. */
export function map<T>(item: Check<T>): Check<ReadonlyMap<string, T>> {
  return checkThat(
    (value) => value instanceof Map && [...value].every(([key, one]) => typeof key === 'string' && item.accepts(one)),
  );
}

export function object<Table extends CheckTable>(table: Table): Check<ObjectOf<Table>> {
  const fields = Object.entries(table);
  return checkThat((value) => isObject(value) && fields.every(([name, check]) => check.accepts(value[name])));
}

/** The check of one member of a `union`. */
export interface Variant<T> extends Check<T> {
  readonly kind: string;
}

/** An object with the fields of the table, and a field `kind` with this value. */
export function variant<Kind extends string, Table extends CheckTable>(
  kind: Kind,
  table: Table,
): Variant<ObjectOf<{ kind: Check<Kind> } & Table>> {
  return { ...checkThat(object({ kind: oneOf(kind), ...table }).accepts), kind };
}

export interface Union<T> extends Check<T> {
  readonly byKind: ReadonlyMap<unknown, Check<T>>;
}

/** One of several variants, which differ in `kind`. */
export function union<Variants extends readonly Variant<unknown>[]>(
  ...variants: Variants
): Union<TypeOf<Variants[number]>> {
  const byKind = new Map<unknown, Check<TypeOf<Variants[number]>>>(
    variants.map(({ kind, accepts }) => [kind, checkThat(accepts)]),
  );
  return { ...checkThat((value) => isObject(value) && byKind.get(value['kind'])?.accepts(value) === true), byKind };
}

function checkThat<T>(isValid: (value: unknown) => boolean): Check<T> {
  return { accepts: isValid as Check<T>['accepts'] };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
