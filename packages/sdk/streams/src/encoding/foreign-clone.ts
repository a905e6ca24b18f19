/**
 * Checks a structured clone that anybody may have written. V8 reserves the memory of an array as soon as it has read its length, so
 * twenty bytes can ask for 240 MB.
 */
import { cloneHolesMax } from '../limits.ts';

/** What follows each tag of V8's format: `v` is a varint, `n` a varint and that many bytes, `l` the length of an array. */
const operands: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '': "\0-_0TFoyxs;'",
    v: '\xff?IU^{:,',
    vv: '@$',
    n: 'S"cB',
    vn: '\\',
    l: 'aA',
    double: 'NDn',
    bigint: 'Zz',
  }).flatMap(([kinds, tags]) => tags.split('').map((tag) => [tag, kinds] as const)),
);

/** Throws if the arrays of the clone have far more items than it has bytes, or if it has a part whose size is not known here. */
export function checkForeignClone(packed: string): void {
  let [at, items] = [0, 0];
  const varint = (): number => {
    let value = 0;
    for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 128) {
      if (factor > 2 ** 28) throw new RangeError('it has a length of more than five bytes');
      byte = packed.charCodeAt(at++) || 0;
      value += (byte & 0x7f) * factor;
    }
    return value;
  };
  const skip = (length: number): void => void (at += length);
  while (at < packed.length) {
    const kinds = operands.get(packed.charAt(at++));
    if (kinds === undefined) throw new RangeError('it contains an error, a regular expression or an unknown part');
    if (kinds === 'double') skip(8);
    else if (kinds === 'bigint') skip(Math.floor(varint() / 2));
    else
      for (const kind of kinds) {
        const value = varint();
        if (kind === 'n') skip(value);
        if (kind === 'l') items += value;
      }
    if (items > packed.length + cloneHolesMax) throw new RangeError('its arrays have far more items than it has bytes');
  }
}
