/** The syntax tree of a `.proto` file. `at` is the offset in the text. */

export interface FileNode extends Scope {
  syntax: 'proto2' | 'proto3' | '2023' | '2024' | undefined;
  package: string | undefined;
  readonly imports: { readonly path: string; readonly modifier: string | undefined; readonly at: number }[];
  readonly services: ServiceNode[];
}

/** What a file and a message can both contain. */
export interface Scope {
  readonly options: OptionNode[];
  readonly messages: MessageNode[];
  readonly enums: EnumNode[];
  readonly extends: ExtendNode[];
}

export interface Declaration {
  readonly name: string;
  readonly at: number;
  readonly options: OptionNode[];
  /** Of a message or an enum, from edition 2024 on. */
  readonly visibility?: 'export' | 'local' | undefined;
}

export interface MessageNode extends Declaration, Scope {
  /** Includes the fields of oneofs. */
  readonly fields: FieldNode[];
  readonly oneofs: Declaration[];
  /** One list for each statement. */
  readonly reserved: (RangeNode | string)[][];
  readonly extensions: { readonly ranges: RangeNode[]; readonly options: OptionNode[] }[];
}

export interface FieldNode extends Declaration {
  readonly label: 'optional' | 'required' | 'repeated' | undefined;
  /** Of a map: the type of its values. */
  readonly type: TypeName;
  readonly mapKey: string | undefined;
  readonly number: number;
  readonly oneof: Declaration | undefined;
  readonly group: MessageNode | undefined;
  readonly default: OptionValue | undefined;
  readonly jsonName: string | undefined;
}

export interface TypeName {
  readonly text: string;
  readonly at: number;
  /** Set by the linker, unless the type is a scalar: the full name with a dot in front. */
  resolved?: string;
}

export interface EnumNode extends Declaration {
  readonly values: (Declaration & { readonly number: number })[];
  readonly reserved: (RangeNode | string)[][];
}

export interface ExtendNode {
  readonly extendee: TypeName;
  readonly fields: FieldNode[];
}

export interface ServiceNode extends Declaration {
  readonly methods: (Declaration & { readonly input: MethodType; readonly output: MethodType })[];
}

export interface MethodType {
  readonly stream: boolean;
  readonly type: TypeName;
}

/** `to` is inclusive. */
export interface RangeNode {
  readonly from: number;
  readonly to: number | 'max' | undefined;
}

export interface OptionNode {
  /** The parts between dots. The name of an extension keeps its parentheses. */
  readonly name: readonly string[];
  readonly value: OptionValue;
  readonly at: number;
}

export type OptionValue =
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'string'; readonly bytes: Buffer }
  | { readonly kind: 'list'; readonly items: OptionValue[] }
  | { readonly kind: 'message'; readonly fields: Map<string, OptionValue> };

export const fieldNumberMax: number = 2 ** 29 - 1;
export const enumNumberMax: number = 2 ** 31 - 1;

export const isEdition = (syntax: FileNode['syntax']): boolean => syntax === '2023' || syntax === '2024';

export const emptyScope = (): Scope => ({ options: [], messages: [], enums: [], extends: [] });

export const joined = (scope: string, name: string): string => (scope === '' ? name : `${scope}.${name}`);

export const jsonNameOf = (name: string): string => name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase());

/** Whether a flag such as `map_entry` is set. */
export function isSet(options: readonly OptionNode[], flag: string): boolean {
  const value = options.findLast(({ name }) => name.length === 1 && name[0] === flag)?.value;
  return value?.kind === 'word' && value.text === 'true';
}

/** The last number of a range. */
export const lastOf = ({ from, to }: RangeNode, max: number): number => (to === 'max' ? max : (to ?? from));

/** The full names that a written name can stand for, from the innermost scope outwards. */
export function* namesFor(text: string, scope: string): Generator<string> {
  const isFull = text.startsWith('.');
  for (let outer = isFull ? '' : scope; outer !== ''; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.'))))
    yield joined(outer, text);
  yield isFull ? text.slice(1) : text;
}

/** Decodes a descriptor in base64. Undefined for `.proto` text: any declaration contains a character that base64 lacks. */
export function descriptorBytesIn(text: string): Uint8Array | undefined {
  const digits = text.trim().replace(/\r?\n/g, '');
  return /^[A-Za-z0-9+/]+={0,2}$/.test(digits) ? Buffer.from(digits, 'base64') : undefined;
}
