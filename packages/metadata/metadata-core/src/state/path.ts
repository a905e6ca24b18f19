/**
 * Paths of keys, for example `/a/b`. Each part has at least one character. Control characters and unpaired surrogates
 * are invalid.
 */
import { keyPathCharsMax } from '../limits.ts';

/** The reason why a path is invalid, or undefined. */
export function pathProblem(path: string): string | undefined {
  if (path.length > keyPathCharsMax) return `A path has at most ${keyPathCharsMax} characters, not ${path.length}.`;
  if (!/^(\/[^/]+)+$/u.test(path))
    return `"${path.slice(0, 100)}" is no path: a path begins with a slash, does not end with one, and has no empty parts.`;
  if (/[\p{Cc}\p{Cs}]/u.test(path)) return 'A path has no control characters and no unpaired surrogates.';
  return undefined;
}

/** The path up to and including its last slash, which is the common prefix of a key and its siblings. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1);
}
