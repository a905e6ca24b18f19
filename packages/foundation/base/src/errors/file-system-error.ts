import { OttlaError } from './ottla-error.ts';

export type FileSystemErrorCode =
  | 'notFound'
  | 'alreadyExists'
  | 'noSpace'
  | 'readOnly'
  | 'accessDenied'
  | 'tooManyOpenFiles'
  | 'locked'
  | 'closed'
  | 'io';

/** A file operation failed. `path` is the file; the message names the operation and what to do. */
export class FileSystemError extends OttlaError<FileSystemErrorCode> {
  static override readonly ottlaName: string = 'FileSystemError';
  readonly path: string;
  /** For `locked`: the process that holds the lock, if it is known. */
  readonly holder: string | undefined;
  /** For `locked`: whether the holder is this process. */
  readonly isHeldHere?: boolean | undefined;
  /** For `locked`: whether the holder is about to release the lock. */
  readonly isHolderStopping?: boolean | undefined;

  constructor(
    code: FileSystemErrorCode,
    path: string,
    message: string,
    options?: {
      readonly cause?: unknown;
      readonly holder?: string;
      readonly isHeldHere?: boolean;
      readonly isHolderStopping?: boolean;
    },
  ) {
    super(code, message, options);
    this.path = path;
    this.holder = options?.holder;
    this.isHeldHere = options?.isHeldHere;
    this.isHolderStopping = options?.isHolderStopping;
  }
}
