import { CompressionError, isError } from '@ottla/base';

/** The error of a codec whose native module cannot be loaded. An unknown codec id, which is damage, has no cause. */
export function missingCodecOf(thrown: unknown): CompressionError | undefined {
  if (thrown instanceof CompressionError && thrown.code === 'unsupported' && thrown.cause !== undefined) return thrown;
  return isError(thrown) ? missingCodecOf(thrown.cause) : undefined;
}
