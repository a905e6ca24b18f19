import { execFileSync } from 'node:child_process';
import { root } from '../../test-e2e/support/processes.ts';

/** The commit of the working tree, and whether it has further changes. */
export function currentCommit(): string {
  const git = (...parameters: string[]): string =>
    execFileSync('git', parameters, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  try {
    const isChanged = git('status', '--porcelain', '--', 'packages') !== '';
    return `${git('rev-parse', '--short=8', 'HEAD')}${isChanged ? ' with changes' : ''}`;
  } catch {
    return 'unknown'; // a copy of the source without its history
  }
}
