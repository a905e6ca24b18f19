import { OttlaError } from '@ottla/base';

/**
 * Why a node may not bootstrap its log. `otherDirectory`: the node was here before with another data directory.
 * `otherFounders`: the initial voters differ. `noMemory`: another initial voter has lost its `founders.json`.
 * `stranger`: wrong cluster, node or address. `stopped`: the node was stopped during the bootstrap.
 */
export type BootstrapErrorCode = 'otherDirectory' | 'otherFounders' | 'noMemory' | 'stranger' | 'stopped';

export class BootstrapError extends OttlaError<BootstrapErrorCode> {}

/** The possible repairs. */
const repairs: Readonly<Record<Exclude<BootstrapErrorCode, 'stopped' | 'otherDirectory'>, string>> = {
  otherFounders:
    'All initial voters need the same metadata.nodes, including the addresses: correct the setting. If the cluster already runs, start this node under an id that was never used, and add it with `ottla cluster members add`.',
  noMemory:
    'Restore founders.json on that node from a backup, or add this node as a new member: start it under an id that was never used, with an empty directory, and run `ottla cluster members add`. If the cluster never ran, empty the data directories of all initial voters and start them again.',
  stranger: 'Correct cluster.id, node.id or the address in metadata.nodes, on this node or the other one.',
};

/** The words by which a responder says that the settings agree, and that its log is from other ones. Released versions have them too. */
export const hasLogText = 'has a log already';

const earlierLogRepair =
  'The settings agree, but that node has kept the data directory of an earlier cluster. For a new cluster, start all initial voters with empty directories. To keep the data, start this node with an empty directory and only the members in metadata.nodes, and add it with `ottla cluster members add`.';

/** The node was in the cluster before, with another data directory. The usual repair comes first, because the message is long. */
export function otherDirectoryError(nodeId: number, evidence: string): BootstrapError {
  return new BootstrapError('otherDirectory', otherDirectoryText(nodeId, evidence));
}

function otherDirectoryText(nodeId: number, evidence: string): string {
  return [
    `node ${nodeId} had another data directory. If that is lost, run \`ottla cluster members readmit ${nodeId}\`, and start the node again while that command waits.`,
    'Otherwise start the node with its previous directory.',
    `With this one it could vote twice: ${evidence}.`,
    `The machine can also replace the node, under a new id with an empty directory: \`ottla cluster members add NEW@HOST:PORT --remove ${nodeId}\`.`,
    'If the cluster never ran, empty the data directories of all initial voters and start them again.',
  ].join(' ');
}

/** A running member knows this node, which has no log, as a member. So the node had another data directory before. */
export function wipedVoterError(nodeId: number, member: number): BootstrapError {
  return otherDirectoryError(nodeId, `node ${member} knows this node as a member, but this data directory has no log`);
}

/** The refusal of another initial voter. */
export interface BootstrapRefusal {
  readonly code: Exclude<BootstrapErrorCode, 'stopped'>;
  /** The initial voter and its reason, without a full stop. */
  readonly sentence: string;
}

/** The error with all refusals, the initial voters that have not answered, and the possible repairs. */
export function refusalError(
  nodeId: number,
  refusals: readonly [BootstrapRefusal, ...BootstrapRefusal[]],
  silent: readonly string[],
): BootstrapError {
  const evidence = [...refusals.map(({ sentence }) => sentence), ...silent].join('; ');
  const wasHere = refusals.some(({ code }) => code === 'otherDirectory');
  const first = wasHere ? otherDirectoryText(nodeId, evidence) : `${evidence}.`;
  const todo = new Set(refusals.flatMap(repairOf));
  if (!wasHere) return new BootstrapError(refusals[0].code, [first, ...todo].join(' '));
  // In a cluster that has grown from one voter, that voter refuses with `otherFounders`. Its log is right, and a readmission must work.
  todo.delete(earlierLogRepair);
  return new BootstrapError('otherDirectory', [first, ...todo].join(' '));
}

function repairOf({ code, sentence }: BootstrapRefusal): string[] {
  if (code === 'otherDirectory') return [];
  return [code === 'otherFounders' && sentence.includes(hasLogText) ? earlierLogRepair : repairs[code]];
}
