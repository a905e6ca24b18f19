/** `ottla topic create, list, describe, alter, elect-leaders, delete`. */

import {
  type Admin,
  type ConfigChange,
  type PartitionDescription,
  type TopicDescription,
  type TopicPartition,
  type TopicUse,
  type TopicUses,
  titleOfUse,
} from '@ottla/admin';
import { counted, nodesText, partitionsText } from '@ottla/base';
import type { Command } from 'commander';
import { configsFrom } from '../input/typed-configs.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { notice, printLines } from '../output/print.ts';
import { plainMessage } from '../output/report-error.ts';
import { knownOrDash } from '../output/table.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, print, printOutcome, repeated, withAdmin } from './client-options.ts';
import { forEachName, reportFailure } from './each-name.ts';
import { addElectLeaders } from './elect-leaders.ts';
import { addThrottle, type MoveFlags, withProgress } from './moves.ts';
import { addReplicate } from './topic-replicate.ts';
import { addTopicRestore } from './topic-restore.ts';
import { addResumeRetention } from './topic-retention.ts';
import {
  type Affected,
  addForgetUses,
  combined,
  configuring,
  consultUses,
  printUsePlan,
  type UseFlags,
  withUseFlags,
} from './topic-uses.ts';

interface CreateFlags extends ClientFlags {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config: readonly string[];
  readonly ifNotExists?: boolean;
}

interface AlterFlags extends MoveFlags, UseFlags, Omit<CreateFlags, 'ifNotExists'> {
  readonly deleteConfig: readonly string[];
}

export function addTopicCommands(program: Command): void {
  const topic = program.command('topic').description('create, list, describe, alter and delete topics');
  clientCommand(topic, 'create <name>')
    .description('create a topic')
    .option('--partitions <count>', 'the number of partitions (default: the num.partitions setting)', wholeNumber(1))
    .option(
      '--replication-factor <count>',
      'the number of replicas per partition (default: default.replication.factor if it is set; otherwise 1, and 3 as soon as the cluster has three hosts)',
      wholeNumber(1),
    )
    .option('--config <name=value>', 'a topic setting; may be repeated', repeated, [])
    .option('--if-not-exists', 'do nothing if the topic already exists')
    .action(create);
  clientCommand(topic, 'list').description('list all topics').action(list);
  clientCommand(topic, 'describe <name...>')
    .description("show each topic's partitions, leaders, offsets and sizes, and the applications that use it")
    .action(describe);
  const altering = clientCommand(topic, 'alter <name>')
    .description('add partitions to a topic, or change its replication factor or settings')
    .option('--partitions <count>', 'the new number of partitions', wholeNumber(1))
    .option(
      '--replication-factor <count>',
      'the new number of replicas per partition; the command waits until they are in sync',
      wholeNumber(1),
    );
  withUseFlags(addThrottle(altering))
    .option('--config <name=value>', 'change a topic setting; may be repeated', repeated, [])
    .option('--delete-config <name>', 'reset a setting to its default; may be repeated', repeated, [])
    .action(alter);
  addReplicate(topic);
  addTopicRestore(topic);
  addResumeRetention(topic);
  addForgetUses(topic);
  addElectLeaders(topic);
  withUseFlags(clientCommand(topic, 'delete <name...>'))
    .description('delete topics with all their records')
    .action(remove);
}

async function create(name: string, flags: CreateFlags): Promise<void> {
  const wanted = {
    name,
    ...(flags.partitions === undefined ? {} : { partitions: flags.partitions }),
    ...(flags.replicationFactor === undefined ? {} : { replicationFactor: flags.replicationFactor }),
    configs: Object.fromEntries(await configsFrom('--config', 'topic', flags.config, flags)),
  };
  await withAdmin(flags, async (admin) => {
    const { ifNotExists = false } = flags;
    // A user who may not create the topic can still see that it exists.
    const exists =
      ifNotExists && (await admin.listTopics({ includeInternal: true })).some((there) => there.name === name);
    const [created] = exists ? [] : await admin.createTopics([wanted], { ifNotExists });
    if (created === undefined) {
      printOutcome(flags, `topic ${name} already exists`, { name, created: false });
      return;
    }
    printOutcome(flags, `created topic ${name} with ${counted(created.partitions, 'partition')}`, {
      ...created,
      created: true,
    });
    // The user may lack the right to read configs, and the topic exists all the same.
    if (created.replicationFactor >= 3)
      await warnOfMinIsr(admin, name, created.replicationFactor).catch(() => undefined);
    if (created.replicationFactor === 1 && flags.replicationFactor === undefined)
      await warnOfOneReplica(admin, name).catch(() => undefined);
  });
}

/** A cluster that has shrunk to two hosts gives new topics one replica, while its older topics have two. */
async function warnOfOneReplica(admin: Admin, name: string): Promise<void> {
  const { brokers } = await admin.describeQuorum();
  if (new Set(brokers.map(({ id, hostId }) => hostId ?? id)).size === 2)
    notice(
      `topic ${name} has one replica, which is the default on two hosts, so one lost disk loses records; "ottla topic alter ${name} --replication-factor 2" changes that`,
    );
}

async function list(flags: ClientFlags): Promise<void> {
  const topics = await withAdmin(flags, (admin) => admin.listTopics());
  print(flags, topics, {
    topic: ({ name }) => name,
    partitions: ({ partitions }) => partitions,
    replicas: ({ replicationFactor }) => replicationFactor,
    id: ({ topicId }) => topicId,
  });
}

async function describe(names: readonly string[], flags: ClientFlags): Promise<void> {
  // Concurrently, because each request may wait for an unavailable leader.
  const [outcomes, { uses, incompleteBecause }] = await withAdmin(flags, (admin) =>
    Promise.all([
      Promise.allSettled(names.map((name) => admin.describeTopics([name]))),
      admin.uses
        .list(names)
        .catch((error: unknown): TopicUses => ({ uses: [], incompleteBecause: plainMessage(error) })),
    ]),
  );
  const found: TopicDescription[] = [];
  for (const outcome of outcomes) {
    if (outcome.status === 'fulfilled') found.push(...outcome.value);
    else reportFailure(outcome.reason, flags);
  }
  const described = found.map((topic) => ({
    ...topic,
    uses: uses.filter((use) => use.topic === topic.name),
    usesIncompleteBecause: incompleteBecause,
  }));
  if (flags.json === true) {
    print(flags, described, {});
    return;
  }
  for (const topic of described) describeOne(flags, topic);
  if (incompleteBecause !== undefined && found.length > 0) notice(`not all uses are known: ${incompleteBecause}`);
}

function describeOne(flags: ClientFlags, topic: TopicDescription & { readonly uses: readonly TopicUse[] }): void {
  const configs = [...topic.configs].map(([name, value]) => `${name}=${value}`).join(', ');
  printLines(`topic ${topic.name}  id ${topic.topicId}  settings ${configs === '' ? '(defaults)' : configs}`);
  print<PartitionDescription>(flags, topic.partitions, {
    partition: ({ partition }) => partition,
    leader: ({ leaderId }) => (leaderId < 0 ? 'none' : leaderId),
    epoch: ({ leaderEpoch }) => leaderEpoch,
    replicas: ({ replicaIds }) => replicaIds.join(','),
    'in sync': ({ inSyncReplicaIds }) => inSyncReplicaIds.join(','),
    eligible: ({ eligibleLeaderReplicaIds }) => eligibleLeaderReplicaIds.join(',') || '-',
    start: ({ logStartOffset }) => knownOrDash(logStartOffset),
    end: ({ highWatermark }) => knownOrDash(highWatermark),
    bytes: ({ sizeBytes }) => knownOrDash(sizeBytes),
  });
  if (topic.configs.get('remote.storage.enable')?.toLowerCase() === 'true')
    notice(`the bytes count only local files; "ottla storage status ${topic.name}" also shows those in the bucket`);
  for (const use of topic.uses) printLines(`used by ${titleOfUse(use)}, which ${use.role} it`);
  reportUnknown(topic);
  reportAwaited(topic);
}

function reportAwaited({ name, partitions }: TopicDescription): void {
  const waiting = partitions.filter(({ awaitedReplicaIds }) => awaitedReplicaIds !== undefined);
  if (waiting.length === 0) return;
  const names = partitionsText(waiting.map(({ partition }) => ({ topic: name, partition })));
  const nodes = nodesText(waiting.flatMap(({ awaitedReplicaIds = [] }) => awaitedReplicaIds));
  notice(`${names}: the election compares the logs of the replicas, and waits for ${nodes}; see "ottla doctor"`);
}

/** Prints on standard error which values are unknown, once for each reason. */
function reportUnknown({ name, partitions }: TopicDescription): void {
  const byReason = new Map<string, TopicPartition[]>();
  for (const { partition, unknownBecause } of partitions) {
    if (unknownBecause === undefined) continue;
    const reason = unknownBecause.replaceAll(`${name}-${partition}`, 'it');
    byReason.getOrInsert(reason, []).push({ topic: name, partition });
  }
  for (const [reason, partitions] of byReason)
    notice(`${partitionsText(partitions)} cannot be described fully: ${reason}`);
}

async function alter(name: string, flags: AlterFlags): Promise<void> {
  const configs = await configsFrom('--config', 'topic', flags.config, flags);
  const changes = [
    ...configs.map(([config, value]) => ({ name: config, operation: 'set' as const, value })),
    ...flags.deleteConfig.map((config) => ({ name: config, operation: 'delete' as const })),
  ];
  const { partitions, replicationFactor } = flags;
  if (partitions === undefined && replicationFactor === undefined && changes.length === 0) {
    throw new UsageError('nothing to alter; give --partitions, --replication-factor, --config or --delete-config');
  }
  const resource = { type: 'topic', name } as const;
  const index = indexAfter(changes);
  const operations = [
    ...(changes.length > 0 ? [configuring(changes, flags.config)] : []),
    ...(partitions === undefined ? [] : [{ kind: 'addPartitions' } as const]),
  ];
  const result = await withAdmin(flags, async (admin) => {
    // A refused part must not leave the others done. The index refuses new partitions until it is switched off.
    if (changes.length > 0) await admin.alterConfigs(resource, changes, { validateOnly: true });
    if (partitions !== undefined && index !== 'off')
      await admin.createPartitions(name, partitions, { validateOnly: true });
    const affected = operations.length === 0 ? {} : await consultUses(admin, name, operations, flags);
    if (partitions !== undefined && index === 'on' && flags.json !== true)
      notice(`topic ${name}: the key index does not find the earlier records of a key that moves to another partition`);
    else if (partitions !== undefined && flags.json !== true)
      notice(`topic ${name}: a key may move to another partition, so its new records can be read before its old ones`);
    if (flags.plan === true) return affected;
    // With a higher min.insync.replicas, writes would be refused until the new replicas are in sync.
    if (replicationFactor !== undefined) {
      const aim = { kind: 'replicationFactor', topic: name, replicationFactor } as const;
      await withProgress(flags, (options) => admin.moves.run(aim, options));
    }
    if (partitions !== undefined && index === 'on') await admin.createPartitions(name, partitions);
    if (changes.length > 0) await admin.alterConfigs(resource, changes);
    if (partitions !== undefined && index !== 'on') await admin.createPartitions(name, partitions);
    if (replicationFactor !== undefined) await warnOfMinIsr(admin, name, replicationFactor);
    return affected;
  });
  if (flags.plan === true) printUsePlan(flags, result);
  else printOutcome(flags, `altered topic ${name}`, { name, altered: true, ...result });
}

function indexAfter(changes: readonly ConfigChange[]): 'on' | 'off' | 'unchanged' {
  const change = changes.find(({ name }) => name === 'key.index.enable');
  if (change === undefined) return 'unchanged';
  return change.operation === 'set' && change.value.toLowerCase() === 'true' ? 'on' : 'off';
}

/** With one required replica, a single disk may hold acknowledged records. With as many required replicas as there are replicas, each node that is away stops the writes with `acks=all`. */
async function warnOfMinIsr(admin: Admin, name: string, replicas: number): Promise<void> {
  const [config] = await admin.describeConfigs({ type: 'topic', name }, ['min.insync.replicas']);
  const required = Number(config?.value ?? 1);
  if (replicas >= 3 && required === 1 && config?.source !== 'topic')
    notice(
      `topic ${name} has ${replicas} replicas and min.insync.replicas=1, so acks=all is acknowledged with one copy while the others are away; "ottla topic alter ${name} --config min.insync.replicas=2" changes that`,
    );
  if (replicas === 1 || required < replicas) return;
  notice(
    `topic ${name} has min.insync.replicas=${required} and ${counted(replicas, 'replica')}, so writes with acks=all are refused while one node is away; "ottla topic alter ${name} --config min.insync.replicas=${replicas - 1}" changes that`,
  );
}

async function remove(names: readonly string[], flags: UseFlags): Promise<void> {
  const deleted: string[] = [];
  const affected: Affected[] = [];
  await withAdmin(flags, (admin) =>
    forEachName(names, flags, async (name) => {
      affected.push(await consultUses(admin, name, [{ kind: 'delete' }], flags));
      if (flags.plan === true) return;
      await admin.deleteTopics([name]);
      deleted.push(name);
      if (flags.json !== true) printLines(`deleted topic ${name}`);
    }),
  );
  if (flags.plan === true && affected.length > 0) printUsePlan(flags, combined(affected));
  else if (flags.json === true) printOutcome(flags, '', { deleted, ...combined(affected) });
}
