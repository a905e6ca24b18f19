/** JSON for data that has more kinds of values than JSON. No number is rounded. */
import { types } from 'node:util';
import { convertedDepthMax } from '../../limits.ts';
import { bufferOf } from '../record-shape.ts';

export function checkDepth(depth: number): void {
  if (depth > convertedDepthMax) throw new RangeError(`it is nested more than ${convertedDepthMax} levels deep`);
}

/** NaN and the infinities are text, as with schemas. */
export function numberJson(number: number): string {
  return Number.isFinite(number) ? (Object.is(number, -0) ? '-0' : String(number)) : `"${number}"`;
}

export const base64Json = (bytes: Uint8Array): string => `{"base64":"${bufferOf(bytes).toString('base64')}"}`;

/** A map is a list of pairs, and a set a list. Throws a `RangeError` beyond `charsMax`, and for a value that contains itself. */
export function dataJson(data: unknown, charsMax: number): string {
  let json = '';
  const put = (text: string): void => {
    json += text;
    if (json.length > charsMax) throw new RangeError(`its JSON has more than ${charsMax} characters`);
  };
  const write = (value: unknown, depth: number): void => {
    checkDepth(depth);
    const scalar = scalarJson(value);
    if (scalar !== undefined) {
      put(scalar);
      return;
    }
    const isList = Symbol.iterator in (value as object);
    let separator = '';
    put(isList ? '[' : '{');
    for (const item of isList ? (value as Iterable<unknown>) : Object.keys(value as object)) {
      put(isList ? separator : `${separator}${JSON.stringify(item)}:`);
      write(isList ? item : (value as Record<string, unknown>)[item as string], depth + 1);
      separator = ',';
    }
    put(isList ? ']' : '}');
  };
  write(data, 0);
  return json;
}

function scalarJson(value: unknown): string | undefined {
  if (typeof value === 'number') return numberJson(value);
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null || types.isDate(value)) return JSON.stringify(value ?? null);
  if (types.isUint8Array(value)) return base64Json(value);
  if (types.isAnyArrayBuffer(value)) return base64Json(new Uint8Array(value));
  if (types.isDataView(value)) return base64Json(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (types.isBoxedPrimitive(value)) return scalarJson(value.valueOf());
  return types.isRegExp(value) || Error.isError(value) ? JSON.stringify(String(value)) : undefined;
}
