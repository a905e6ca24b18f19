/** Numbers as Java prints them. Equal keys must have equal bytes, whether Kafka Connect or this worker has written them. */
import { DataError, doubleText } from '@ottla/connect';
import { decimalScaleMax } from './limits.ts';

/** Like `Float.toString`: the fewest digits that give the same 32 bits. */
export function floatText(value: number): string {
  const float = Math.fround(value);
  for (let digits = 2; digits < 9; digits += 1) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return doubleText(float === 0 ? float : short);
  }
  return doubleText(Number(float.toPrecision(9)));
}

/** Like `BigDecimal.toString`, for plain decimal text: amounts below 0.000001 get an exponent. */
export function decimalText(plain: string): string {
  const [, sign, zeros, digits] = /^(-?)0\.(0{6,})(\d+)$/.exec(plain) ?? [];
  if (zeros === undefined || digits === undefined) return plain;
  return `${sign ?? ''}${digits.charAt(0)}${digits.length > 1 ? '.' : ''}${digits.slice(1)}E-${zeros.length + 1}`;
}

/** The text of a number without an exponent, and with at least `scale` digits behind the point. Nothing is rounded. */
export function plainDecimal(text: string, scale: number): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^(?:\+|(-))?(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  if (whole + fraction === '' || Math.abs(Number(exponent)) > decimalScaleMax)
    throw new DataError('the text is no decimal number');
  const point = whole.length + Number(exponent);
  const digits = '0'.repeat(Math.max(0, -point)) + (whole + fraction).padEnd(point, '0');
  const before = digits.slice(0, Math.max(0, point)).replace(/^0+/, '') || '0';
  const after = digits.slice(Math.max(0, point)).padEnd(scale, '0');
  return `${/[1-9]/.test(digits) ? sign : ''}${before}${after === '' ? '' : '.'}${after}`;
}
