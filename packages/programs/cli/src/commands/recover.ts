/** `ottla recover`: a cluster of one node from a member whose majority is lost forever. */
import { counted } from '@ottla/base';
import { type RecoveredNode, recoverNode } from '@ottla/node';
import type { Command } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { printOutcome } from './client-options.ts';
import { kafkaStreamsAdvice } from './streams-state.ts';

interface RecoverFlags {
  readonly dataDir: string;
  readonly execute?: boolean;
  readonly json?: boolean;
}

export function addRecoverCommand(program: Command): void {
  program
    .command('recover')
    .description(
      'turn a stopped member into a single-node cluster when a majority of the members is LOST FOREVER; without --execute, only shows what may be lost',
    )
    .requiredOption('--data-dir <directory>', "the stopped member's data directory", pathOption('--data-dir'))
    .option('--execute', 'perform the recovery; the other members must never be started again with their old data')
    .option('--json', 'print the output as JSON')
    .action(recover);
}

async function recover({ dataDir, execute = false, json = false }: RecoverFlags): Promise<void> {
  const found = await recoverNode({ dataDir, execute });
  const text = [stateText(found), ...lossText(found), '', execute ? doneText(found, dataDir) : nextText(found)];
  printOutcome({ json }, text.join('\n').split('\n'), found);
}

function stateText({ nodeId, clusterId, members, term, position }: RecoveredNode): string {
  return `node ${nodeId} of cluster ${clusterId}, with the members ${members.join(', ')}, has metadata up to term ${term}, position ${position}`;
}

function lossText({ partitions, partitionsElsewhere, partitionsBehind }: RecoveredNode): readonly string[] {
  return [
    'what may be lost:',
    '- changes of topics, settings and keys that only the other members have',
    '- all sessions end: locks and elections begin anew',
    `- the records of ${partitionsElsewhere} of ${counted(partitions, 'partition')}, which have no replica on this node`,
    '- committed offsets of groups in such partitions; all of them if this node was no broker',
    `- the newest records of ${counted(partitionsBehind, 'partition')}, whose replica on this node was not in sync`,
  ];
}

function nextText({ members }: RecoveredNode): string {
  return [
    'Nothing was changed. If a majority of the members can start again, start them instead: nothing is lost then.',
    members.length > 2
      ? 'If several members are left, run this on each of them, and take the one with the largest term, then the largest position.'
      : '',
    'To recover, run it again with --execute.',
  ]
    .filter((line) => line !== '')
    .join('\n');
}

function doneText({ nodeId, brokers, oldMetadata }: RecoveredNode, dataDir: string): string {
  const count = brokers === undefined ? '' : ` --brokers ${brokers.length}`;
  return [
    `Node ${nodeId} is a cluster of its own now. The old metadata log is in ${oldMetadata ?? ''}.`,
    `Start it with: ottla start --data-dir ${dataDir}${count} --metadata-nodes ${nodeId}@HOST:9094`,
    'Keep its other flags, such as --config, --host, --remote-storage-url and --backup-enable.',
    'Other nodes join with new ids and empty directories. The old members must never start again with their data.',
    'Its partitions have one replica now. When others have joined: ottla topic replicate --all.',
    `${kafkaStreamsAdvice}.`,
  ].join('\n');
}
