/**
 * The messages of PostgreSQL's streaming replication with the plug-in `pgoutput`, protocol version 1, values as text.
 * See "Logical Replication Message Formats" in PostgreSQL's manual.
 */

/** The values of a row. `undefined` is a large value that did not change, which the server does not send. */
export type Tuple = (string | null | undefined)[];

export interface Relation {
  readonly id: number;
  readonly schema: string;
  readonly name: string;
  /** The replica identity: `d` (primary key), `n` (nothing), `f` (full) or `i` (index). */
  readonly identity: string;
  readonly columns: readonly { name: string; type: number; modifier: number; isIdentity: boolean }[];
}

export interface RowMessage {
  readonly kind: 'row';
  readonly op: 'c' | 'u' | 'd';
  readonly lsn: bigint;
  readonly relation: number;
  readonly before: Tuple | undefined;
  /** Whether `before` has only the columns of the replica identity. */
  readonly isKeyOnly: boolean;
  readonly after: Tuple | undefined;
}

export type Message =
  | RowMessage
  | { readonly kind: 'keepAlive'; readonly lsn: bigint; readonly wantsReply: boolean }
  | { readonly kind: 'begin'; readonly commitLsn: bigint; readonly timeMicros: bigint; readonly xid: number }
  | { readonly kind: 'commit'; readonly endLsn: bigint }
  | { readonly kind: 'relation'; readonly relation: Relation }
  | { readonly kind: 'truncate'; readonly lsn: bigint; readonly relations: readonly number[] };

/** PostgreSQL counts from the year 2000. */
const epochMicros = 946_684_800_000_000n;
/** The code, the start and the end of the WAL, and the time of sending. */
const headerBytes = 25;
const shortFrameBytesMax = 1_024;

/** Decodes one CopyData frame. Returns nothing for origins and types. Throws a `RangeError` if the frame is too short. */
export function decodeFrame(frame: Buffer): Message | undefined {
  if (frame[0] === 0x6b) return { kind: 'keepAlive', lsn: frame.readBigUInt64BE(1), wantsReply: frame[17] === 1 };
  const reader = new Reader(frame);
  const code = reader.letter();
  switch (code) {
    case 'B':
      return { kind: 'begin', commitLsn: reader.long(), timeMicros: reader.long() + epochMicros, xid: reader.id() };
    case 'C':
      return { kind: 'commit', endLsn: frame.readBigUInt64BE(headerBytes + 10) };
    case 'R':
      return { kind: 'relation', relation: readRelation(reader) };
    case 'I':
    case 'U':
    case 'D':
      return readRow(reader, code === 'I' ? 'c' : code === 'U' ? 'u' : 'd', frame.readBigUInt64BE(1));
    case 'T': {
      const length = reader.id();
      reader.letter();
      return { kind: 'truncate', lsn: frame.readBigUInt64BE(1), relations: Array.from({ length }, () => reader.id()) };
    }
    default:
      return undefined;
  }
}

/** The frame that allows the server to remove the WAL before `flushed`. The server responds with a keep-alive. */
export function statusFrame(flushed: bigint, wallMs: number, wantsReply: boolean): Buffer {
  const frame = Buffer.alloc(34, 0);
  frame.write('r');
  for (const at of [1, 9, 17]) frame.writeBigUInt64BE(flushed, at);
  frame.writeBigInt64BE(BigInt(wallMs) * 1_000n - epochMicros, 25);
  frame[33] = wantsReply ? 1 : 0;
  return frame;
}

export function formatLsn(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();
}

export function parseLsn(text: string): bigint {
  const [, high, low] = /^([\da-f]{1,8})\/([\da-f]{1,8})$/i.exec(text) ?? [];
  if (high === undefined || low === undefined) throw new Error(`"${text}" is not an LSN such as 0/16B3748`);
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

function readRelation(reader: Reader): Relation {
  const head = { id: reader.id(), schema: reader.name(), name: reader.name(), identity: reader.letter() };
  const columns = Array.from({ length: reader.short() }, () => ({
    isIdentity: reader.letter() === '\x01',
    name: reader.name(),
    type: reader.id(),
    modifier: reader.id() | 0,
  }));
  return { ...head, columns };
}

function readRow(reader: Reader, op: RowMessage['op'], lsn: bigint): RowMessage {
  const relation = reader.id();
  const first = reader.letter();
  const before = first === 'N' ? undefined : reader.tuple();
  if (op === 'u' && before !== undefined) reader.letter();
  const after = op === 'd' ? undefined : reader.tuple();
  return { kind: 'row', op, lsn, relation, before, isKeyOnly: first === 'K', after };
}

class Reader {
  readonly #frame: Buffer;
  #position = headerBytes;
  #latin1: string | undefined;

  constructor(frame: Buffer) {
    this.#frame = frame;
  }

  letter(): string {
    return String.fromCharCode(this.#frame.readUInt8(this.#position++));
  }

  short(): number {
    return this.#frame.readUInt16BE(this.#take(2));
  }

  id(): number {
    return this.#frame.readUInt32BE(this.#take(4));
  }

  long(): bigint {
    return this.#frame.readBigInt64BE(this.#take(8));
  }

  name(): string {
    const end = this.#frame.indexOf(0, this.#position);
    if (end < 0) throw new RangeError('A name in a message of pgoutput has no end');
    return this.#frame.toString('utf8', this.#take(end + 1 - this.#position), end);
  }

  tuple(): Tuple {
    const values = new Array<Tuple[number]>(this.short());
    for (let index = 0; index < values.length; index++) {
      const kind = this.letter();
      values[index] = kind === 't' ? this.#text(this.#take(this.id())) : kind === 'n' ? null : undefined;
    }
    return values;
  }

  /** Most rows are short and ASCII. One call of the decoder for all their values is much faster than one for each. */
  #text(start: number): string {
    const frame = this.#frame;
    const end = this.#position;
    let bits = frame.length > shortFrameBytesMax ? 0x80 : 0;
    for (let at = start; at < end && bits < 0x80; at++) bits |= frame[at] as number;
    if (bits >= 0x80) return frame.toString('utf8', start, end);
    this.#latin1 ??= frame.toString('latin1');
    return this.#latin1.slice(start, end);
  }

  #take(bytes: number): number {
    this.#position += bytes;
    if (this.#position > this.#frame.length) throw new RangeError('A message of pgoutput ends too early');
    return this.#position - bytes;
  }
}
