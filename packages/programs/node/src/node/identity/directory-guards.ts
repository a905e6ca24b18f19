/** Two guard files: `new-node` lets a node start in an empty directory, and `claimed` keeps a node from starting at all. */

import { type FileSystem, settingValue } from '@ottla/base';
import { writeFileAtomically } from '@ottla/raft-node';
import { NodeError } from '../../node-error.ts';
import { joinSettings } from '../../settings/joining.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import { dataEntries } from '../data-entries.ts';

/** The operator creates this file on the volume, so it is missing whenever the volume is not mounted. */
const permissionName = dataEntries.newNode;
const claimName = dataEntries.claimed;

/** With `data.dir.required`, throws unless the operator has created `new-node`. Call it for a directory without an identity. */
export async function mustAllowNewNode(files: FileSystem, directory: string, settings: NodeSettings): Promise<void> {
  const path = `${directory}/${permissionName}`;
  if (!settingValue(settings.resolved, joinSettings.dataDirRequired) || (await files.stat(path)) !== undefined) return;
  throw new NodeError(
    'dataDirectory',
    `the data directory ${directory} has no node, and data.dir.required is set; check that its volume is mounted. If this is a new node, or its data is lost, run \`touch ${path}\` and start it again`,
  );
}

/** Removes `new-node`. Call it when the directory has its identity. */
export async function usePermission(files: FileSystem, directory: string): Promise<void> {
  const path = `${directory}/${permissionName}`;
  if ((await files.stat(path)) !== undefined) await files.remove(path);
}

/**
 * Records that another cluster calls this node as its own. A process manager restarts the node, which would otherwise take writes again
 * until the next call.
 */
export function recordClaim(files: FileSystem, directory: string, reason: string): Promise<void> {
  return writeFileAtomically(files, directory, claimName, new TextEncoder().encode(`${reason}\n`));
}

export async function mustNotBeClaimed(files: FileSystem, directory: string): Promise<void> {
  const path = `${directory}/${claimName}`;
  if ((await files.stat(path)) === undefined) return;
  throw claimError(directory, new TextDecoder().decode(await files.readFile(path)).trim());
}

export function claimError(
  directory: string,
  reason: string,
  { isStored = true }: { isStored?: boolean } = {},
): NodeError {
  const lastStep = isStored ? `delete ${directory}/${claimName}` : 'start the node again';
  return new NodeError(
    'duplicateNode',
    `${reason}. The records in ${directory} are kept; see "ottla manual recover-from-a-split-cluster". If you want to run this cluster after all, stop the calls of the other one, and ${lastStep}`,
  );
}
