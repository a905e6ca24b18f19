/** Creates the directories of nodes and stream applications. */
import fsPromises from 'node:fs/promises';
import { dirname } from 'node:path';
import { FileSystemError, systemCodeOf } from '@ottla/base';

/** Anyone who can read a node's files can read all records and credentials, past the ACLs. */
const privateDirectoryMode = 0o700;

/** Node's recursive `mkdir` never ends if the system reports a missing parent although it exists, as below /proc. */
export async function makeWithParents(path: string): Promise<void> {
  try {
    await fsPromises.mkdir(path, privateDirectoryMode);
    return;
  } catch {
    // It exists, or a parent is missing. Any other error occurs again below.
  }
  const missing: string[] = [];
  for (let at = path; !(await isThere(at)); at = dirname(at)) missing.push(at);
  for (const next of missing.reverse()) {
    await fsPromises.mkdir(next, privateDirectoryMode).catch((thrown: unknown) => {
      if (systemCodeOf(thrown) !== 'EEXIST') throw thrown;
    });
  }
  if (!(await fsPromises.stat(path)).isDirectory())
    throw new FileSystemError(
      'alreadyExists',
      path,
      `cannot make the directory ${path}: it is a file; choose another name`,
    );
}

async function isThere(path: string): Promise<boolean> {
  try {
    await fsPromises.stat(path);
    return true;
  } catch (thrown) {
    if (systemCodeOf(thrown) === 'ENOENT' && dirname(path) !== path) return false;
    throw thrown;
  }
}
