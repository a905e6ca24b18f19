/** The steps of a change of the number of brokers, in a broker's process. They use its metadata, so the supervisor needs no login. */
import { type BrokerId, ErrorCode, type PartitionIndex, type ProtocolOutcome } from '@ottla/base';
import { brokerSettings, defaultReserveBytes } from '@ottla/broker';
import {
  ConfigResourceType,
  configOf,
  hostOf,
  isActive,
  levelProblem,
  type MetadataAccess,
  type MetadataImage,
  type SubmitResult,
} from '@ottla/metadata-core';
import { createNodeFileSystem } from '@ottla/platform-node';
import type { AssembledNode } from '../node/assemble.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { planDrain, replicaCounts } from './drain-plan.ts';
import type { BrokerTies, ResizeFunctions } from './link-functions.ts';

const cordonConfig = 'cordoned.log.dirs';

/** `node` throws until the node has started. */
export function resizeSteps(node: () => AssembledNode, settings: NodeSettings): ResizeFunctions {
  return {
    mustAllowFurtherBrokers: (ids) => mustAllowFurtherBrokers(node(), ids),
    tiesOf: (id) => tiesOf(node().metadata, id),
    cordon: (ids) => cordon(node().metadata, ids),
    uncordon: (id) => uncordon(node(), id),
    moveReplicasTo: (targets) => moveReplicas(node(), settings, targets as readonly BrokerId[]),
    remove: (id) => remove(node().metadata, id),
  };
}

/**
 * Below the feature level, a new member would keep the earlier version from opening the directory again. A new broker would also replace a
 * stopped node with its id, and a lower number would later drain and remove that node.
 */
async function mustAllowFurtherBrokers({ metadata, identity }: AssembledNode, ids: readonly number[]): Promise<void> {
  mustSucceed(levelProblem(metadata.image(), 'hosts'));
  const quorum = await metadata.quorum.describe();
  const voters = 'members' in quorum ? quorum.members.filter(({ role }) => role === 'voter') : [];
  const others = [...metadata.image().brokers.values()].filter(({ hostId }) => hostId !== identity.nodeId);
  const taken = [...voters, ...others].find(({ id }) => ids.includes(id));
  if (taken !== undefined)
    throw new Error(
      `An additional broker needs the id ${taken.id}, which another node of the cluster has; remove that node, or lower --brokers.`,
    );
}

/** The broker's replicas, registration and membership. It reads current metadata, because the result can get a directory deleted. */
async function tiesOf(metadata: MetadataAccess, id: number): Promise<BrokerTies> {
  const quorum = await metadata.quorum.describe();
  if (!('members' in quorum) || !(await metadata.caughtUp())) throw new Error('the metadata has no leader');
  const { topics, brokers } = metadata.image();
  return {
    replicas: replicaCounts([...topics.values()]).get(id) ?? 0,
    isRegistered: brokers.has(id as BrokerId),
    isMember: quorum.members.some((member) => member.id === id),
  };
}

async function cordon(metadata: MetadataAccess, ids: readonly number[]): Promise<void> {
  const image = metadata.image();
  for (const id of ids)
    if (image.brokers.has(id as BrokerId) && !hasCordon(image, id)) await setConfigs(metadata, id, [cordonConfig], '*');
}

async function uncordon({ metadata, identity }: AssembledNode, id: number): Promise<void> {
  const image = metadata.image();
  const onHost = [...image.brokers.keys()].filter((other) => hostOf(image, other) === identity.nodeId);
  if (hasCordon(image, id) && !onHost.every((other) => hasCordon(image, other)))
    await setConfigs(metadata, id, [cordonConfig], undefined);
}

async function setConfigs(
  metadata: MetadataAccess,
  id: number,
  names: readonly string[],
  value: string | undefined,
): Promise<void> {
  if (names.length === 0) return;
  const changes = names.map((name) => ({ name, operation: value === undefined ? 'delete' : 'set', value }) as const);
  const resources = [{ type: ConfigResourceType.broker, name: String(id), changes }];
  const reply = replyOf(await metadata.submit({ kind: 'incrementalAlterConfigs', resources, validateOnly: false }));
  for (const { outcome } of reply.resources) mustSucceed(outcome);
}

function configsOf(image: MetadataImage, id: number): ReturnType<typeof configOf> {
  return configOf(image, { type: ConfigResourceType.broker, name: String(id) });
}

function hasCordon(image: MetadataImage, id: number): boolean {
  return (configsOf(image, id).get(cordonConfig) ?? '') !== '';
}

async function moveReplicas(
  { metadata, logs, identity }: AssembledNode,
  { dataDir, resolved }: NodeSettings,
  staying: readonly BrokerId[],
): Promise<void> {
  const files = createNodeFileSystem();
  const reserveBytes = brokerSettings(resolved).minFreeBytes || defaultReserveBytes(await files.volumeBytes(dataDir));
  const spareBytes = (await files.freeBytes(dataDir)) - reserveBytes;
  const image = metadata.image();
  const targets = staying.filter((id) => isActive(image.brokers.get(id)) && !hasCordon(image, id));
  if (targets.length === 0)
    throw new Error(`the remaining brokers (${staying.join(', ')}) are out of service, or have ${cordonConfig}`);
  const { moves, obstacle } = planDrain({
    topics: [...image.topics.values()],
    leaving: identity.nodeId as BrokerId,
    targets,
    bytesOf: (topicId, partition) => logs.get(topicId, partition as PartitionIndex)?.sizeBytes ?? 0,
    spareBytes,
  });
  if (obstacle !== undefined) throw new Error(obstacle);
  if (moves.length === 0) return;
  const command = { kind: 'reassignPartitions', partitions: moves, allowReplicationFactorChange: false } as const;
  for (const { outcome } of replyOf(await metadata.submit(command)).partitions) mustSucceed(outcome);
}

async function remove(metadata: MetadataAccess, id: number): Promise<void> {
  const { isMember, isRegistered, replicas } = await tiesOf(metadata, id);
  if (replicas > 0) throw new Error(`broker ${id} has got replicas again`);
  if (isMember) mustSucceed(await metadata.quorum.changeMembers({ add: [], remove: [id] }));
  if (!isRegistered) return;
  // A later broker with this id takes the configs that its host has then. The cordon ends with the registration.
  const names = [...configsOf(metadata.image(), id).keys()].filter((name) => name !== cordonConfig);
  await setConfigs(metadata, id, names, undefined);
  mustSucceed(replyOf(await metadata.submit({ kind: 'unregisterBroker', brokerId: id as BrokerId })).outcome);
}

function replyOf<Reply>(result: SubmitResult<Reply>): Reply {
  if (result.kind !== 'committed') throw new Error(result.outcome.message);
  return result.reply;
}

function mustSucceed(outcome: ProtocolOutcome | undefined): void {
  if (outcome !== undefined && outcome.code !== ErrorCode.NONE) throw new Error(outcome.message);
}
