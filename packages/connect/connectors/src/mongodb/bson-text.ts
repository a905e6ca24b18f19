/**
 * Prints BSON as the Extended JSON of Debezium's events: strict for documents, relaxed for keys. It reads the bytes, because an object of
 * JavaScript would reorder names such as "2" and "1", and would not tell `1.0` from `1`.
 */
import { doubleText } from '@ottla/connect';
import type { Driver } from './client.ts';

export class BsonText {
  readonly #driver: Pick<Driver, 'Decimal128'>;
  #bytes: Buffer = Buffer.alloc(0);
  #position = 0;
  #isRelaxed = false;

  constructor(driver: Pick<Driver, 'Decimal128'>) {
    this.#driver = driver;
  }

  document(bytes: Uint8Array): string {
    this.#begin(bytes, false);
    return this.#members(true);
  }

  /** The value of `_id`. */
  id(bytes: Uint8Array, mode: 'strict' | 'relaxed'): string {
    this.#begin(bytes, mode === 'relaxed');
    this.#position = 4;
    for (let type = this.#byte(); type !== 0; type = this.#byte()) {
      const [name, text] = [this.#name(), this.#value(type)];
      if (name === '_id') return text;
    }
    throw new Error('A document has no _id. Leave its collection out with collection.exclude.list.');
  }

  #begin(bytes: Uint8Array, isRelaxed: boolean): void {
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#position = 0;
    this.#isRelaxed = isRelaxed;
  }

  #members(hasNames: boolean): string {
    this.#position += 4;
    let text = '';
    for (let type = this.#byte(); type !== 0; type = this.#byte()) {
      const name = this.#name();
      text += `${text === '' ? '' : ','}${hasNames ? `${quoted(name)}: ` : ''}${this.#value(type)}`;
    }
    return hasNames ? `{${text}}` : `[${text}]`;
  }

  #value(type: number): string {
    const bytes = this.#bytes;
    switch (type) {
      case 0x01:
        return doubleJson(bytes.readDoubleLE(this.#take(8)));
      case 0x02:
        return this.#string();
      case 0x03:
      case 0x04:
        return this.#members(type === 0x03);
      case 0x05:
        return this.#binary();
      case 0x07:
        return `{"$oid": "${bytes.toString('hex', this.#take(12), this.#position)}"}`;
      case 0x08:
        return this.#byte() === 0 ? 'false' : 'true';
      case 0x09:
        return `{"$date": ${this.#date(bytes.readBigInt64LE(this.#take(8)))}}`;
      case 0x0a:
        return 'null';
      case 0x10:
        return String(bytes.readInt32LE(this.#take(4)));
      case 0x12: {
        const digits = String(bytes.readBigInt64LE(this.#take(8)));
        return this.#isRelaxed ? digits : `{"$numberLong": "${digits}"}`;
      }
      default:
        return this.#rareValue(type);
    }
  }

  #rareValue(type: number): string {
    const bytes = this.#bytes;
    switch (type) {
      case 0x06:
        return '{"$undefined": true}';
      case 0x0b: {
        const [pattern, options] = [quoted(this.#name()), quoted(this.#name())];
        return this.#isRelaxed
          ? `{"$regularExpression": {"pattern": ${pattern},"options": ${options}}}`
          : `{"$regex": ${pattern},"$options": ${options}}`;
      }
      case 0x0c:
        return `{"$ref": ${this.#string()},"$id": ${this.#value(0x07)}}`;
      case 0x0d:
        return `{"$code": ${this.#string()}}`;
      case 0x0e:
        return `{"$symbol": ${this.#string()}}`;
      case 0x0f:
        this.#position += 4;
        return `{"$code": ${this.#string()},"$scope": ${this.#members(true)}}`;
      case 0x11: {
        const at = this.#take(8);
        return `{"$timestamp": {"t": ${bytes.readUInt32LE(at + 4)},"i": ${bytes.readUInt32LE(at)}}}`;
      }
      case 0x13:
        return `{"$numberDecimal": "${new this.#driver.Decimal128(bytes.subarray(this.#take(16), this.#position)).toString()}"}`;
      case 0x7f:
        return '{"$maxKey": 1}';
      case 0xff:
        return '{"$minKey": 1}';
      default:
        throw new Error(`A document has the unknown BSON type ${type}.`);
    }
  }

  #date(timeMs: bigint): string {
    if (!this.#isRelaxed) return String(timeMs);
    if (timeMs < 0n || timeMs >= year10000Ms) return `{"$numberLong": "${timeMs}"}`;
    return `"${new Date(Number(timeMs)).toISOString().replace(/\.?0*Z$/, 'Z')}"`;
  }

  #binary(): string {
    const length = this.#bytes.readInt32LE(this.#take(4));
    const subtype = this.#byte();
    // Subtype 2 repeats the length.
    const data = this.#bytes.toString('base64', this.#take(length) + (subtype === 2 ? 4 : 0), this.#position);
    const hex = subtype.toString(16).toUpperCase().padStart(2, '0');
    return this.#isRelaxed
      ? `{"$binary": {"base64": "${data}","subType": "${hex}"}}`
      : `{"$binary": "${data}","$type": "${hex}"}`;
  }

  #string(): string {
    const length = this.#bytes.readInt32LE(this.#take(4));
    return quoted(this.#bytes.toString('utf8', this.#take(length), this.#position - 1));
  }

  #name(): string {
    const start = this.#position;
    while (this.#byte() !== 0);
    return this.#bytes.toString('utf8', start, this.#position - 1);
  }

  #byte(): number {
    return this.#bytes[this.#position++] ?? 0;
  }

  /** Returns the position of the bytes. */
  #take(length: number): number {
    this.#position += length;
    return this.#position - length;
  }
}

const year10000Ms = 253_402_300_800_000n;

/** Java's driver escapes all but visible characters below U+10000. */
const escapedByJava = /[^\p{Lu}\p{Ll}\p{Lt}\p{Lo}\p{N}\p{Zs}\p{P}\p{S}]|[\u{10000}-\u{10ffff}]/gu;

function quoted(text: string): string {
  if (!/[^ !#-[\]-~]/.test(text)) return `"${text}"`;
  const unitOf = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text).replace(escapedByJava, (character) => character.split('').map(unitOf).join(''));
}

/** As in Java, but `NaN` and `Infinity` are valid JSON. */
function doubleJson(value: number): string {
  return Number.isFinite(value) ? doubleText(value) : `{"$numberDouble": "${value}"}`;
}
