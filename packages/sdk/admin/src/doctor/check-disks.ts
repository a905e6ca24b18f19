/** The check for disks that do not respond. */
import type { ExaminedNode } from '../types.ts';
import type { Finding } from './finding.ts';

const remedy =
  'check the volume and the log of the kernel on that machine. The node returns by itself when its disk works; if the disk is lost, replace the node: see "ottla manual a-lost-node"';

/** One finding for each such disk, whichever node has reported it. */
export function checkDisks(nodes: readonly ExaminedNode[]): readonly Finding[] {
  const reports = nodes.flatMap(({ examination }) => examination?.hungDisks ?? []);
  const byNode = new Map(reports.map(({ nodeId, problem }) => [nodeId, problem]));
  return [...byNode].map(([node, found]) => ({ level: 'problem', check: 'disk', node, found, remedy }));
}
