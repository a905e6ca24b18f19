/** Sizes in options. */
import { parseTypedSetting } from '@ottla/base';
import { InvalidOptionError } from '../errors/errors.ts';
import { shown } from './arguments.ts';

/**
 * A number of bytes, or text with a unit, such as '64MB' or '512KiB'. Calls accept both forms.
 *
 * In an options type, sizes have the type of its `Size` parameter. That is `number` by default, so that you can
 * calculate with them. To allow text too, write `StreamsOptions<Duration, ByteSize>`.
 */
export type ByteSize = number | string;

const declaration = { kind: 'size', name: 'size', documentation: '', default: 0, applies: 'dynamic' } as const;

/** Returns whole bytes within the bounds, or throws an `InvalidOptionError`. */
export function sizeOption(name: string, value: ByteSize, least: number, most = 2_147_483_647): number {
  const parsed = typeof value === 'string' ? parseTypedSetting(declaration, value) : undefined;
  const bytes = parsed?.ok === true ? parsed.value : value;
  if (typeof bytes === 'number' && Number.isInteger(bytes) && bytes >= least && bytes <= most) return bytes;
  const given = typeof value === 'number' ? value : shown(value);
  throw new InvalidOptionError(
    `${name} is ${given}; it must be an integer from ${least} to ${most} bytes, or such a size as text, for example '6MB'`,
  );
}
