/** `ottla topic replicate`: gives three replicas to all topics for which nobody is known to have chosen one. */
import type { Admin, TopicDescription } from '@ottla/admin';
import { topicsText } from '@ottla/base';
import type { Command } from 'commander';
import { notice } from '../output/print.ts';
import { clientCommand, say, withAdmin } from './client-options.ts';
import { forEachName } from './each-name.ts';
import { addThrottle, type MoveFlags, withProgress } from './moves.ts';

const minimum = 'min.insync.replicas';

export function addReplicate(topic: Command): void {
  const command = topic
    .command('replicate')
    .description('give three replicas to all older topics and queues that have only one, and wait for the copies');
  addThrottle(clientCommand(command)).action(replicate);
}

async function replicate(flags: MoveFlags): Promise<void> {
  await withAdmin(flags, async (admin) => {
    const moves = await admin.listReassignments();
    // An interrupted run leaves partitions that list three replicas, and have one complete copy.
    const copying = new Set(
      moves.filter((move) => move.replicaIds.length - move.addingReplicaIds.length === 1).map(({ topic }) => topic),
    );
    const single = (await admin.describeTopics([], { sizes: false })).filter(
      ({ name, internal, partitions }) =>
        !internal && (copying.has(name) || partitions.some(({ replicaIds }) => replicaIds.length === 1)),
    );
    const namesWith = (source: TopicDescription['replicationSource']): string[] =>
      single.filter(({ replicationSource }) => replicationSource === source).map(({ name }) => name);
    const chosen = namesWith('chosen');
    const automatic = namesWith('default');
    if (flags.json !== true && chosen.length > 0)
      notice(`skipped ${topicsText(chosen)}: the replication factor was chosen; "ottla topic alter" changes it`);
    if (flags.json !== true && automatic.length > 0)
      notice(`skipped ${topicsText(automatic)}: a cluster of three hosts adds the replicas by itself`);
    const replicated: string[] = [];
    await forEachName(namesWith(undefined), flags, async (name) => {
      await replicateOne(admin, name, flags);
      replicated.push(name);
    });
    const text = replicated.length === 0 ? 'replicated no topic' : `replicated ${topicsText(replicated)}`;
    say(flags, text, { replicated, chosen, automatic });
  });
}

async function replicateOne(admin: Admin, name: string, flags: MoveFlags): Promise<void> {
  const aim = { kind: 'replicationFactor', topic: name, replicationFactor: 3 } as const;
  const resource = { type: 'topic', name } as const;
  // With fewer than three hosts, this fails before anything has changed.
  await admin.proposeMoves(aim);
  // The minimum comes first, so that an interrupted command cannot leave it out. It applies to a partition once its copies are complete.
  const [config] = await admin.describeConfigs(resource, [minimum]);
  if (config?.source === 'default')
    await admin.alterConfigs(resource, [{ name: minimum, operation: 'set', value: '2' }]);
  await withProgress(flags, (options) => admin.moves.run(aim, options));
}
