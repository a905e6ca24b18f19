/**
 * Writes a struct as the same JSON as `writerOf`, but straight into bytes. Joining the text of a change event and encoding it takes
 * several times as long, because most of its thirty fields are those of the event before.
 */
import { type Field, getField, type Schema, type StructSchema } from '@ottla/connect';
import { inField, isStruct, mismatch } from '../data.ts';
import { outputSlabBytes, repeatedBytesMax } from '../limits.ts';
import { type JsonOptions, quoted, writerOf } from './write.ts';

type Put = (value: unknown) => void;

/** Results are views of a slab, which is never written twice. */
class Output {
  bytes = Buffer.alloc(0);
  view = new DataView(this.bytes.buffer, 0, 0);
  /** The range of the result that is being written, within the slab. */
  start = 0;
  end = 0;

  /** Makes room for `length` bytes and three spare ones, because pieces are copied in 32-bit words. */
  reserve(length: number): void {
    if (this.end + length + 3 <= this.bytes.length) return;
    const used = this.end - this.start;
    const bytes = Buffer.allocUnsafeSlow(Math.max(outputSlabBytes, 2 * used + length + 3));
    this.bytes.copy(bytes, 0, this.start, this.end);
    [this.bytes, this.view, this.start, this.end] = [bytes, new DataView(bytes.buffer), 0, used];
  }

  piece({ words, length }: Piece): void {
    this.reserve(length);
    const { view, end } = this;
    for (let at = 0; at < length; at += 4) view.setInt32(end + at, words[at >> 2] as number, true);
    this.end = end + length;
  }

  text(text: string): void {
    if (this.#plain(text, false)) return;
    this.reserve(Buffer.byteLength(text));
    this.end += this.bytes.write(text, this.end);
  }

  string(text: string): void {
    if (!this.#plain(text, true)) this.text(quoted(text));
  }

  /** For short ASCII that needs no escapes, a loop is faster than a call of the encoder. */
  #plain(text: string, isQuoted: boolean): boolean {
    const { length } = text;
    if (length > repeatedBytesMax) return false;
    this.reserve(length + 2);
    const { bytes } = this;
    let at = this.end;
    if (isQuoted) bytes[at++] = 0x22;
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index);
      if (code > 0x7e || (isQuoted && (code < 0x20 || code === 0x22 || code === 0x5c))) return false;
      bytes[at++] = code;
    }
    if (isQuoted) bytes[at++] = 0x22;
    this.end = at;
    return true;
  }
}

interface Piece {
  readonly words: Int32Array;
  length: number;
}

interface Member {
  readonly name: string;
  readonly label: Piece;
  readonly put: Put;
  last: unknown;
  /** The cached bytes of the label and the last value, once that value has come twice in a row. Until then its length is 0. */
  readonly repeated: Piece;
}

const output = new Output();
const noValue: unknown = Symbol('no value');

/** The result has `prefix` before the JSON and `suffix` behind it. */
export function bytesWriterOf(
  schema: StructSchema,
  options: JsonOptions,
  prefix = '',
  suffix = '',
): (value: unknown) => Uint8Array {
  const [put, head] = [putterOf(schema, options), Buffer.from(prefix)];
  return (value) => {
    output.start = output.end;
    if (head.length > 0) {
      output.reserve(head.length);
      output.bytes.set(head, output.end);
      output.end += head.length;
    }
    put(value);
    if (suffix !== '') output.text(suffix);
    return output.bytes.subarray(output.start, output.end);
  };
}

function putterOf(schema: Schema, options: JsonOptions): Put {
  const write = writerOf(schema, options);
  if (schema.type === 'string')
    return (value) => (typeof value === 'string' ? output.string(value) : output.text(write(value)));
  if (schema.type !== 'struct' || schema.fields.length === 0) return (value) => output.text(write(value));
  const members = schema.fields.map((field, index) => memberOf(field, index, options));
  return (value) => {
    if (value === null || value === undefined) {
      output.text(write(value));
      return;
    }
    if (!isStruct(value)) mismatch(value, 'a struct');
    let index = 0;
    // The fields are usually in the order of the schema, and this loop reads them without looking their names up.
    for (const name in value) {
      const member = members[index];
      if (member?.name !== name) break;
      putMember(member, value[name]);
      index++;
    }
    for (; index < members.length; index++) {
      const member = members[index] as Member;
      putMember(member, member.name in Object.prototype ? getField(value, member.name) : value[member.name]);
    }
    output.text('}');
  };
}

function memberOf({ name, schema }: Field, index: number, options: JsonOptions): Member {
  const text = Buffer.from(`${index === 0 ? '{' : ','}${quoted(name)}:`);
  const words = new Int32Array(Math.ceil(text.length / 4));
  const padded = Buffer.concat([text], words.byteLength);
  for (let at = 0; at < words.length; at++) words[at] = padded.readInt32LE(4 * at);
  const repeated = { words: new Int32Array(repeatedBytesMax / 4), length: 0 };
  return { name, label: { words, length: text.length }, put: putterOf(schema, options), last: noValue, repeated };
}

function putMember(member: Member, value: unknown): void {
  const { repeated } = member;
  const isSame = Object.is(value, member.last);
  if (isSame && repeated.length > 0) {
    output.piece(repeated);
    return;
  }
  const before = output.end - output.start;
  output.piece(member.label);
  try {
    member.put(value);
  } catch (thrown) {
    throw inField(member.name, thrown);
  }
  const length = output.end - output.start - before;
  // Objects are not cached, because they may be changed before the next call.
  member.last = typeof value === 'object' && value !== null ? noValue : value;
  repeated.length = isSame && length <= repeatedBytesMax ? length : 0;
  for (let at = 0; at < repeated.length; at += 4)
    repeated.words[at >> 2] = output.view.getInt32(output.end - length + at, true);
}
