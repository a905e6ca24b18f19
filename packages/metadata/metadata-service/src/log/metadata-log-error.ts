import { OttlaError } from '@ottla/base';

/**
 * The metadata log cannot be used. `damaged`: a value has a wrong checksum or contradicts another one. `missing`: a log
 * was expected, and there is none. `foreign`: it belongs to another cluster or node. `unsupported`: a newer version
 * wrote it. `io`: the store failed. In all cases the files are not changed, and the message has the problem and the way
 * to repair it.
 */
export class MetadataLogError extends OttlaError<'damaged' | 'missing' | 'foreign' | 'unsupported' | 'io'> {
  /** The message without its advice, for a node that repairs the log by itself. */
  readonly fault: string;

  constructor(
    code: MetadataLogError['code'],
    fault: string,
    options: { readonly cause?: unknown; readonly advice?: string } = {},
  ) {
    super(code, options.advice === undefined ? fault : `${fault} ${options.advice}`, options);
    this.fault = fault;
  }
}
