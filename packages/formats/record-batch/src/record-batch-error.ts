import { OttlaError } from '@ottla/base';

/**
 * The records of a batch cannot be read. `malformed`: the bytes violate the format. `corrupt`: the compressed data is
 * damaged. `tooLarge`: the decompressed size exceeds the limits. `unsupported`: the codec is not available. If the
 * batch header is valid, a reader can continue with the next batch.
 */
export class RecordBatchError extends OttlaError<'malformed' | 'corrupt' | 'tooLarge' | 'unsupported'> {
  static override readonly ottlaName: string = 'RecordBatchError';
}
