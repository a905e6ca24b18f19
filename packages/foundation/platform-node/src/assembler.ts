/**
 * Writes one small function in WebAssembly, which has the 16-byte instructions that JavaScript lacks. It is assembled at run time, so the
 * build needs no compiler. The codes are those of the binary format of WebAssembly 2.0. All numbers have 32 bits and no sign.
 */

/** Instructions. An expression leaves one value on the stack, and a statement none. */
export type Code = readonly number[];
/** An expression, or a constant. */
type Value = Code | number;

/** The types of Node do not declare it. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => { readonly exports: { readonly memory: { readonly buffer: ArrayBuffer }; readonly run: Program['run'] } };
};

export interface Program {
  /** It never grows. */
  readonly memory: Uint8Array;
  readonly run: (...parameters: number[]) => number;
}

export interface ProgramSource {
  readonly memoryBytes: number;
  /** The first variables are the parameters. */
  readonly parameters: number;
  readonly variables: number;
  /** Ends with the expression of the result. */
  readonly body: readonly Code[];
}

const magicAndVersion = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const Section = { type: 1, function: 3, memory: 5, export: 7, code: 10 } as const;
const Type = { none: 0x40, function: 0x60, i32: 0x7f } as const;
const Exported = { function: 0, memory: 2 } as const;
const Op = {
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  branchIf: 0x0d,
  return: 0x0f,
  get: 0x20,
  set: 0x21,
  constant: 0x41,
} as const;
const VectorOp = { prefix: 0xfd, load: 0x00, store: 0x0b, xor: 0x51 } as const;
const unaligned = 0;
const withMaximum = 1;
const pageBytes = 64 * 1024;

/** Throws without WebAssembly (`--jitless`), without vector instructions, or if the address space is limited (`ulimit -v`). */
export function assemble({ memoryBytes, parameters, variables, body }: ProgramSource): Program {
  const pages = varint(Math.ceil(memoryBytes / pageBytes));
  const locals = [1, variables - parameters, Type.i32];
  const code = [
    magicAndVersion,
    section(Section.type, [Type.function, ...sized(Array<number>(parameters).fill(Type.i32)), ...sized([Type.i32])]),
    section(Section.function, [0]),
    section(Section.memory, [withMaximum, ...pages, ...pages]),
    section(Section.export, [...name('run'), Exported.function, 0], [...name('memory'), Exported.memory, 0]),
    section(Section.code, sized([...locals, ...body.flat(), Op.end])),
  ];
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(code.flat())));
  return { memory: new Uint8Array(exports.memory.buffer), run: exports.run };
}

/** The expression that reads a variable. It is also its name for `set`. */
export const variable = (index: number): Code => [Op.get, index];
export const set = (target: Code, value: Value): Code => [...codeOf(value), Op.set, ...target.slice(1)];
export const increase = (target: Code, by: Value): Code => set(target, add(target, by));
export const leaveWith = (result: Value): Code => [...codeOf(result), Op.return];

export function when(condition: Code, then: readonly Code[], otherwise: readonly Code[] = []): Code {
  return [...condition, Op.if, Type.none, ...then.flat(), Op.else, ...otherwise.flat(), Op.end];
}

/** Runs the statements at least once. */
export function doWhile(statements: readonly Code[], condition: Code): Code {
  return [Op.loop, Type.none, ...statements.flat(), ...condition, Op.branchIf, 0, Op.end];
}

type Operator = (left: Value, right: Value) => Code;
export const equal: Operator = operator(0x46);
export const less: Operator = operator(0x49);
export const atLeast: Operator = operator(0x4f);
export const add: Operator = operator(0x6a);
export const subtract: Operator = operator(0x6b);
export const and: Operator = operator(0x71);
export const or: Operator = operator(0x72);
export const shiftLeft: Operator = operator(0x74);
export const shiftRight: Operator = operator(0x76);
export const xorVectors: Operator = operator(VectorOp.prefix, VectorOp.xor);

/** Loads are little-endian. */
export const load8 = (address: Code): Code => [...address, 0x2d, unaligned, 0];
export const load16 = (address: Code): Code => [...address, 0x2f, unaligned, 0];
export const load32 = (address: Code): Code => [...address, 0x28, unaligned, 0];

export function loadVector(address: Code, offset = 0): Code {
  return [...address, VectorOp.prefix, VectorOp.load, unaligned, ...varint(offset)];
}

export function storeVector(address: Code, vector: Code, offset = 0): Code {
  return [...address, ...vector, VectorOp.prefix, VectorOp.store, unaligned, ...varint(offset)];
}

function operator(...codes: number[]): Operator {
  return (left, right) => [...codeOf(left), ...codeOf(right), ...codes];
}

function codeOf(value: Value): Code {
  return typeof value === 'number' ? [Op.constant, ...varint(value)] : value;
}

function section(id: number, ...entries: readonly number[][]): number[] {
  return [id, ...sized([entries.length, ...entries.flat()])];
}

function name(text: string): number[] {
  return sized(Array.from(text, (letter) => letter.charCodeAt(0)));
}

function sized(bytes: readonly number[]): number[] {
  return [...varint(bytes.length), ...bytes];
}

/** Signed. A number that is not negative is also valid as an unsigned one, because the sign bit of its last byte is 0. */
function varint(value: number): number[] {
  return value >= -0x40 && value < 0x40 ? [value & 0x7f] : [0x80 | (value & 0x7f), ...varint(value >> 7)];
}
