/** Keeps the data of an embedded node out of commits, and out of tools that follow `.gitignore`, such as Tailwind. */

import { messageOf, type Platform } from '@ottla/base';
import { writeFileAtomically } from '@ottla/raft-node';
import { isDataEntry } from './data-entries.ts';

const content = '# The data directory of an Ottla node.\n*\n';

/** Entries of the operating system, and the rest of an interrupted write. `.gitignore` is not among them, so an existing one stays. */
const harmlessNames = ['.DS_Store', 'lost+found', '.gitignore.new'];

/** Leaves a directory with other entries alone. With `dataDir: '.'`, Git would otherwise ignore the whole project. */
export async function hideFromGit({ files, logger }: Platform, directory: string): Promise<void> {
  try {
    const entries = await files.list(directory);
    if (entries.every(({ name }) => isDataEntry(name) || harmlessNames.includes(name)))
      await writeFileAtomically(files, directory, '.gitignore', new TextEncoder().encode(content));
  } catch (error) {
    // A node must also start on a full volume.
    logger.warn('gitignore.not_written', { directory, reason: messageOf(error) });
  }
}
