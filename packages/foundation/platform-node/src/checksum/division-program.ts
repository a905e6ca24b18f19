/**
 * One loop in WebAssembly, which has the 16-byte instructions that JavaScript lacks. It is assembled here, so the build needs no
 * compiler. The codes are those of the binary format of WebAssembly 2.0.
 */

export interface DivisionProgram {
  /** One page of 64 KiB. It never grows. */
  readonly memory: Uint8Array;
  /**
   * In steps of `stepBytes`, and at least once:
   *
   * ```
   * for (; target < end; target += 1, source += 1)
   *   for (const offset of offsets) memory[target] ^= memory[source + offset];
   * ```
   */
  readonly run: (source: number, target: number, end: number) => void;
}

/** The types of Node do not declare it. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => {
    readonly exports: { readonly memory: { readonly buffer: ArrayBuffer }; readonly run: DivisionProgram['run'] };
  };
};

const vectorBytes = 16;
const vectorsPerStep = 4;
export const stepBytes: number = vectorsPerStep * vectorBytes;

const magicAndVersion = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const Section = { type: 1, function: 3, memory: 5, export: 7, code: 10 } as const;
const Type = { none: 0x40, function: 0x60, i32: 0x7f } as const;
const Exported = { function: 0, memory: 2 } as const;
const Op = {
  loop: 0x03,
  end: 0x0b,
  branchIf: 0x0d,
  get: 0x20,
  set: 0x21,
  constant: 0x41,
  less: 0x49,
  add: 0x6a,
} as const;
const VectorOp = { prefix: 0xfd, load: 0x00, store: 0x0b, xor: 0x51 } as const;
const Parameter = { source: 0, target: 1, end: 2 } as const;
const unaligned = 0;
/** With a maximum, at least one page, at most one. */
const onePage = [1, 1, 1];

/** Throws without WebAssembly (`--jitless`), without vector instructions, or if the address space is limited (`ulimit -v`). */
export function createDivisionProgram(offsets: readonly number[]): DivisionProgram {
  const noLocals = sized([]);
  const code = [
    magicAndVersion,
    section(Section.type, [Type.function, ...sized([Type.i32, Type.i32, Type.i32]), ...sized([])]),
    section(Section.function, [0]),
    section(Section.memory, onePage),
    section(Section.export, [...name('run'), Exported.function, 0], [...name('memory'), Exported.memory, 0]),
    section(Section.code, sized([...noLocals, ...loop(offsets), Op.end])),
  ];
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(code.flat())));
  return { memory: new Uint8Array(exports.memory.buffer), run: exports.run };
}

function loop(offsets: readonly number[]): number[] {
  return [
    [Op.loop, Type.none],
    ...Array.from({ length: vectorsPerStep }, (_, index) => oneVector(offsets, index * vectorBytes)),
    advance(Parameter.source),
    advance(Parameter.target),
    [Op.get, Parameter.target, Op.get, Parameter.end, Op.less, Op.branchIf, 0],
    [Op.end],
  ].flat();
}

function oneVector(offsets: readonly number[], at: number): number[] {
  return [
    [Op.get, Parameter.target],
    load(Parameter.target, at),
    ...offsets.map((offset) => [...load(Parameter.source, at + offset), VectorOp.prefix, VectorOp.xor]),
    [VectorOp.prefix, VectorOp.store, unaligned, ...varint(at)],
  ].flat();
}

function load(parameter: number, offset: number): number[] {
  return [Op.get, parameter, VectorOp.prefix, VectorOp.load, unaligned, ...varint(offset)];
}

function advance(parameter: number): number[] {
  return [Op.get, parameter, Op.constant, ...varint(stepBytes), Op.add, Op.set, parameter];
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

/** Valid as a signed and as an unsigned number, because the sign bit of the last byte stays 0. */
function varint(value: number): number[] {
  return value < 0x40 ? [value] : [0x80 | (value & 0x7f), ...varint(value >>> 7)];
}
