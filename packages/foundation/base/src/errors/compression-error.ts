import { OttlaError } from './ottla-error.ts';

/**
 * Compressed data could not be read: it is `corrupt`, its output exceeds a limit (`tooLarge`), or its codec is
 * `unsupported`.
 */
export class CompressionError extends OttlaError<'corrupt' | 'tooLarge' | 'unsupported'> {
  static override readonly ottlaName: string = 'CompressionError';
  /**
   * With `tooLarge`: an output limit that would be sufficient, according to the data; undefined if the data does not
   * contain it.
   */
  readonly neededBytes: number | undefined;

  constructor(
    code: 'corrupt' | 'tooLarge' | 'unsupported',
    message: string,
    options: { readonly cause?: unknown; readonly neededBytes?: number | undefined } = {},
  ) {
    super(code, message, options);
    this.neededBytes = options.neededBytes;
  }
}
