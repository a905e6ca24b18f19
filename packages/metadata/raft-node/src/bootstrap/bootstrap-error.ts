import { OttlaError } from '@ottla/base';

/**
 * Why a node may not bootstrap its log. `otherDirectory`: the node was here before with another data directory.
 * `otherFounders`: the initial voters differ. `noMemory`: another initial voter has lost its `founders.json`.
 * `stranger`: wrong cluster, node or address. `stopped`: the node was stopped during the bootstrap.
 */
export type BootstrapErrorCode = 'otherDirectory' | 'otherFounders' | 'noMemory' | 'stranger' | 'stopped';

export class BootstrapError extends OttlaError<BootstrapErrorCode> {}

/** The possible repairs. */
export const repairs: Readonly<Record<Exclude<BootstrapErrorCode, 'stopped'>, string>> = {
  otherDirectory:
    'This node was in the cluster before, with another data directory, and may have voted. With this directory it could vote twice. If the directories were mixed up, start the node with its previous one. If its disk is lost, run `ottla cluster members readmit ID`, and start the node again while that command waits. Or start this machine under a new id with an empty directory, and let it replace the old id: `ottla cluster members add NEW@HOST:PORT --remove OLD`. If the cluster never ran, empty the data directories of all initial voters and start them again.',
  otherFounders:
    'All initial voters need the same metadata.nodes, including the addresses: correct the setting. If the cluster already runs, start this node under an id that was never used, and add it with `ottla cluster members add`.',
  noMemory:
    'Restore founders.json on that node from a backup, or add this node as a new member: start it under an id that was never used, with an empty directory, and run `ottla cluster members add`. If the cluster never ran, empty the data directories of all initial voters and start them again.',
  stranger: 'Correct cluster.id, node.id or the address in metadata.nodes, on this node or the other one.',
};

/** A running member knows this node, which has no log, as a member. So the node had another data directory before. */
export function wipedVoterError(member: number): BootstrapError {
  return new BootstrapError(
    'otherDirectory',
    `node ${member} runs in this cluster and knows this node as a member, but this data directory has no log: it is not the previous directory of the node. ${repairs.otherDirectory}`,
  );
}

/** The refusal of another initial voter. */
export interface BootstrapRefusal {
  readonly code: keyof typeof repairs;
  /** The initial voter and its reason, without a full stop. */
  readonly sentence: string;
}

/** The error with all refusals, the initial voters that have not answered, and the possible repairs. */
export function refusalError(
  refusals: readonly [BootstrapRefusal, ...BootstrapRefusal[]],
  silent: readonly string[],
): BootstrapError {
  const sentences = [...refusals.map(({ sentence }) => sentence), ...silent];
  const todo = new Set(refusals.map(({ code }) => repairs[code]));
  return new BootstrapError(refusals[0].code, `${sentences.join('; ')}. ${[...todo].join(' ')}`);
}
