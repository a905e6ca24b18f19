/** The findings about damaged files of partitions, and about their repair. */
import type { NodeExamination } from '../types.ts';
import type { Finding } from './finding.ts';

interface Texts {
  readonly level: Finding['level'];
  readonly what: string;
  readonly remedy: string | undefined;
}

const check = 'damage';
const runbook = '"ottla manual a-damaged-partition"';
const setAside = '"ottla manual records-that-were-set-aside"';
const checkDisk = 'check the disk of the node, because damage often comes before a failure';

/** The texts for the state `waiting`, and for states that only a later version knows. */
const waiting: Texts = { level: 'problem', what: 'is damaged', remedy: `the node copies it again; ${checkDisk}` };

const textsByState: ReadonlyMap<string, Texts> = new Map<string, Texts>([
  [
    'noSource',
    {
      level: 'problem',
      what: 'is damaged, and no other replica leads',
      remedy: `start the nodes with the other replicas, and it is copied from them; if there are none, see ${runbook}`,
    },
  ],
  [
    'level',
    {
      level: 'problem',
      what: 'is damaged, and the feature level of the cluster allows no automatic copy',
      remedy: `if every node runs this version, run \`ottla cluster upgrade --execute\`; otherwise, if other replicas are in sync and whole, stop the node, delete the directory of the partition, and start the node; see ${runbook}`,
    },
  ],
  [
    'space',
    {
      level: 'problem',
      what: 'is damaged, and the volume has no room for a copy beside the old files',
      remedy: `free as much space as the partition has, or enlarge the volume; see ${runbook}`,
    },
  ],
  [
    'copying',
    {
      level: 'warning',
      what: 'was damaged and is being copied; the old files stay until the copy is verified',
      remedy: `if the replica does not return to the in-sync replicas, see ${runbook}; ${checkDisk}`,
    },
  ],
  [
    'oldFilesKept',
    {
      level: 'problem',
      what: 'was damaged, and its copy lacks committed records that the old files may have',
      remedy: `save the old files or delete them while the node is stopped; see ${runbook}`,
    },
  ],
  [
    'diverged',
    {
      level: 'problem',
      what: 'has committed records that its leader lacks, and cannot follow until they are set aside',
      remedy: `free space, or remove the files that were set aside earlier; see ${setAside}`,
    },
  ],
  [
    'setAside',
    {
      level: 'problem',
      what: 'has lost committed records, which this node has set aside',
      remedy: `read them with "ottla record dump FILE", and then move or delete the file. A group that had read them may skip the new records at their offsets; see ${setAside}`,
    },
  ],
  [
    'unconfirmed',
    {
      level: 'ok',
      what: 'had unconfirmed records at a change of its leader, which are kept for a day',
      remedy: undefined,
    },
  ],
  ['rebuilt', { level: 'warning', what: 'had a damaged or missing file, which was built again', remedy: checkDisk }],
  ['copied', { level: 'warning', what: 'was damaged, and was copied from another replica', remedy: checkDisk }],
]);

export function checkDamage(node: number, examination: NodeExamination): readonly Finding[] {
  const { damagedReplicas = [], damagedReplicasOmitted = 0 } = examination;
  const findings = damagedReplicas.map(({ topic, partition, state, path, reason }): Finding => {
    const { level, what, remedy } = textsByState.get(state) ?? waiting;
    const found = `partition ${partition} of ${topic} ${what}: ${path}${reason === '' ? '' : ` (${reason})`}`;
    return { level, check, node, found, remedy };
  });
  if (damagedReplicasOmitted === 0) return findings;
  const found = `${damagedReplicasOmitted} more damaged or repaired`;
  const remedy = 'the events log.damage_found and log.file_rebuilt of the node name them';
  return [...findings, { level: 'warning', check, node, found, remedy }];
}
