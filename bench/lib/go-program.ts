/** Builds a client that is written in Go. */
import { basename, join } from 'node:path';
import { hasProgram, root, runToEnd } from '../../test-e2e/support/processes.ts';
import type { Found } from '../../test-e2e/support/requirements.ts';

/** `folder` is below `bench`, and `title` names the program in a message. Go's own cache makes a repeated build cheap. */
export async function findGoProgram(folder: string, title: string): Promise<Found<string>> {
  if (!hasProgram('go')) return { missing: `${title} needs Go: there is no go on the path` };
  const program = join(root, '.cache', `bench-${basename(folder)}`);
  const source = join(root, 'bench', folder);
  const { code, stderr } = await runToEnd(['go', 'build', '-C', source, '-buildvcs=false', '-o', program, '.']);
  return code === 0 ? { found: program } : { missing: `${title} could not be built: ${stderr.trim()}` };
}
