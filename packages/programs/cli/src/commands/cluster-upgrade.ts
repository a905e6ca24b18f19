/** `ottla cluster upgrade`: makes the functions of a new version available when all nodes run it. */
import type { ExaminedNode, FeatureLevel } from '@ottla/admin';
import { counted, nodesText, ottlaVersion } from '@ottla/base';
import type { Command } from 'commander';
import { notice } from '../output/print.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';

export function addUpgradeCommand(cluster: Command): void {
  clientCommand(cluster, 'upgrade')
    .description(
      'show the features of this version that are not enabled yet, because a node might still run an older version',
    )
    .option('--execute', 'enable the features; after that, earlier versions can no longer run in this cluster')
    .action(upgrade);
}

async function upgrade(flags: ClientFlags & { readonly execute?: boolean }): Promise<void> {
  const { execute = false } = flags;
  const { version, levels, nodes } = await withAdmin(flags, async (admin) => ({
    version: (await admin.describeCluster()).version,
    levels: await admin.raiseFeatureLevels({ validateOnly: !execute }),
    // The levels are raised by now, so a failure here must not hide them.
    nodes: execute ? await admin.examineNodes().catch(() => []) : [],
  }));
  printOutcome(flags, upgradeText(levels, execute).split('\n'), levels);
  if (version !== ottlaVersion)
    notice(`these are the levels of version ${version}, which the node that was asked runs`);
  const older = [...new Set([...levels.flatMap(({ olderBrokerIds }) => olderBrokerIds), ...olderNodes(nodes)])];
  if (execute && older.length > 0)
    throw new Error(
      `the upgrade is not complete; start ${nodesText(older)} with the new version, or remove and unregister nodes that never return. Then run this command again`,
    );
}

/** An older node knows no higher level, so it reports a mixed cluster as complete. Patch releases add no level, and count as equal. */
function olderNodes(nodes: readonly ExaminedNode[]): number[] {
  const known = nodes.flatMap(({ id, examination }) =>
    examination === undefined ? [] : [{ id, line: examination.version.split('.', 2).join('.') }],
  );
  return known
    .filter(({ line }) => known.some((other) => other.line.localeCompare(line, 'en', { numeric: true }) > 0))
    .map(({ id }) => id);
}

/** One line for each feature, one for each function that the higher levels enable, and the next step. */
export function upgradeText(levels: readonly FeatureLevel[], execute: boolean): string {
  const lines = levels.map(({ name, level, highest, olderBrokerIds }) => {
    const change = highest === level ? `stays at level ${level}` : `level ${level} -> ${highest}`;
    if (olderBrokerIds.length === 0) return `${name}: ${change}`;
    const [have, doNot] = olderBrokerIds.length === 1 ? ['has', 'does not'] : ['have', 'do not'];
    return `${name}: ${change}; ${counted(olderBrokerIds.length, 'node')} (${olderBrokerIds.join(', ')}) ${have} an earlier version or ${doNot} respond`;
  });
  if (levels.every(({ level, highest }) => highest === level)) return lines.join('\n');
  const next = execute
    ? 'Earlier versions can no longer run in this cluster.'
    : 'Nothing was changed. Run it again with --execute when no node has to return to its earlier version.';
  const enabled = levels.flatMap(({ enables = [] }) => enables.map((words) => `  + ${words}`));
  return [...lines, ...enabled, next].join('\n');
}
