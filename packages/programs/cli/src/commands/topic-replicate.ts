/** `ottla topic replicate`: gives three replicas to the topics for which nobody is known to have chosen one, or to all. */
import type { Admin, TopicDescription } from '@ottla/admin';
import { topicsText } from '@ottla/base';
import type { Command } from 'commander';
import { advise, printOutcome, withAdmin, withClientFlags } from './client-options.ts';
import { forEachName } from './each-name.ts';
import { addThrottle, type MoveFlags, withProgress } from './moves.ts';

const minimum = 'min.insync.replicas';
const replicationFactor = 3;

/** A topic with fewer than three replicas. */
interface ShortTopic extends TopicDescription {
  /** The complete replicas of the partition with the fewest. */
  readonly copies: number;
}

/** `due`, or why a topic is skipped without `--all`. */
type Category = 'due' | 'chosen' | 'default' | 'internal' | 'two';

export function addReplicate(topic: Command): void {
  const command = topic
    .command('replicate')
    .description('give three replicas to all older topics and queues that have only one, and wait for the copies')
    .option(
      '--all',
      'include every topic with fewer than three replicas, even if it is internal or you chose its factor',
    );
  addThrottle(withClientFlags(command)).action(replicate);
}

async function replicate(flags: MoveFlags & { readonly all?: boolean }): Promise<void> {
  await withAdmin(flags, async (admin) => {
    const short = await shortTopics(admin);
    const namesIn = (category: Category): string[] =>
      short.filter((topic) => (flags.all === true ? 'due' : categoryOf(topic)) === category).map(({ name }) => name);
    const chosen = namesIn('chosen');
    const automatic = namesIn('default');
    const reduced = namesIn('two');
    if (chosen.length > 0)
      advise(
        flags,
        `skipped ${topicsText(chosen)}: the replication factor was chosen; --all or "ottla topic alter" changes it`,
      );
    if (automatic.length > 0)
      advise(flags, `skipped ${topicsText(automatic)}: a cluster of three hosts adds the replicas by itself`);
    if (reduced.length > 0) advise(flags, `skipped ${topicsText(reduced)} with two replicas; --all adds the third`);
    const replicated: string[] = [];
    await forEachName(namesIn('due'), flags, async (name) => {
      await replicateOne(admin, name, flags);
      replicated.push(name);
    });
    const text = replicated.length === 0 ? 'replicated no topic' : `replicated ${topicsText(replicated)}`;
    printOutcome(flags, text, { replicated, chosen, automatic });
  });
}

/** Internal topics come first, because all groups and queues depend on them. */
async function shortTopics(admin: Admin): Promise<readonly ShortTopic[]> {
  // An interrupted run leaves partitions that list three replicas, and have fewer complete copies.
  const moves = await admin.listReassignments();
  const adding = new Map(moves.map((move) => [`${move.partition}:${move.topic}`, move.addingReplicaIds.length]));
  const copiesOf = ({ name, partitions }: TopicDescription): number =>
    Math.min(...partitions.map((one) => one.replicaIds.length - (adding.get(`${one.partition}:${name}`) ?? 0)));
  return (await admin.describeTopics([], { sizes: false }))
    .map((topic) => ({ ...topic, copies: copiesOf(topic) }))
    .filter(({ copies }) => copies < replicationFactor)
    .sort((one, other) => Number(other.internal) - Number(one.internal));
}

function categoryOf({ copies, internal, replicationSource }: ShortTopic): Category {
  if (copies === 2) return 'two';
  return internal ? 'internal' : (replicationSource ?? 'due');
}

async function replicateOne(admin: Admin, name: string, flags: MoveFlags): Promise<void> {
  const aim = { kind: 'replicationFactor', topic: name, replicationFactor } as const;
  const resource = { type: 'topic', name } as const;
  // With fewer than three hosts, this fails before anything has changed.
  await admin.proposeMoves(aim);
  // The minimum comes first, so that an interrupted command cannot leave it out. It applies to a partition once its copies are complete.
  const [config] = await admin.describeConfigs(resource, [minimum]);
  if (config?.source === 'default')
    await admin.alterConfigs(resource, [{ name: minimum, operation: 'set', value: '2' }]);
  await withProgress(flags, (options) => admin.moves.run(aim, options));
}
