/**
 * Converts file errors of the operating system to a `FileSystemError`: what failed, on which path, why, and what to do.
 * The files of a node and those that users name on the command line have the same explanations.
 */
import { FileSystemError, type FileSystemErrorCode } from './file-system-error.ts';
import { isError, messageOf } from './ottla-error.ts';

interface Explanation {
  readonly code: FileSystemErrorCode;
  readonly why: string;
}

const denied: Explanation = {
  code: 'accessDenied',
  why: 'permission denied; change its owner or mode, or run this as another user',
};

const explanations = new Map<string, Explanation>([
  ['ENOENT', { code: 'notFound', why: 'it does not exist; check the path' }],
  ['ENOTDIR', { code: 'notFound', why: 'a part of the path is a file, not a directory; check the path' }],
  ['EEXIST', { code: 'alreadyExists', why: 'it exists already; choose another name' }],
  ['ENOTEMPTY', { code: 'alreadyExists', why: 'a directory that is not empty is in the way; choose another name' }],
  ['ENAMETOOLONG', { code: 'io', why: 'the name is too long; choose a shorter one' }],
  ['ENOSPC', { code: 'noSpace', why: 'the disk is full; free some space or use another disk' }],
  ['EDQUOT', { code: 'noSpace', why: 'the disk quota is used up; free some space or raise the quota' }],
  ['EFBIG', { code: 'noSpace', why: 'the file would be larger than the system allows; raise the file size limit' }],
  ['EROFS', { code: 'readOnly', why: 'the disk is mounted read-only; mount it writable or use another disk' }],
  ['EACCES', denied],
  ['EPERM', denied],
  ['EMFILE', { code: 'tooManyOpenFiles', why: 'this process has too many open files; raise its limit (ulimit -n)' }],
  ['ENFILE', { code: 'tooManyOpenFiles', why: 'the system has too many open files; raise its limit (fs.file-max)' }],
  ['EBADF', { code: 'closed', why: 'the file is not open' }],
  ['EISDIR', { code: 'io', why: 'it is a directory, not a file; name a file' }],
  ['EIO', { code: 'io', why: 'the disk reported an error; check the disk and its cables' }],
]);

/** The error for `thrown`, which occurred during `action` (for example `write to`) on the file at `path`. */
export function fileSystemError(action: string, path: string, thrown: unknown): FileSystemError {
  if (thrown instanceof FileSystemError) return thrown;
  const { code, why } = explanations.get(systemCodeOf(thrown)) ?? { code: 'io', why: messageOf(thrown) };
  return new FileSystemError(code, path, `cannot ${action} ${path}: ${why}`, { cause: thrown });
}

/** The operating system's name of an error (`ENOENT`); empty if there is none. */
export function systemCodeOf(thrown: unknown): string {
  return isError(thrown) && 'code' in thrown && typeof thrown.code === 'string' ? thrown.code : '';
}

/** Handles the rejection of one operation on a file: `readFile(path).catch(explainFileError('read', path))`. */
export function explainFileError(action: string, path: string): (thrown: unknown) => never {
  return (thrown) => {
    throw fileSystemError(action, path, thrown);
  };
}
