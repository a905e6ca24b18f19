/**
 * The operator who adds a node to the running cluster, and removes another one, while faults occur. A request without a response is
 * repeated, as the commands of the runbook do.
 */
import { type BrokerId, ErrorCode, type ProtocolOutcome } from '@ottla/base';
import { type MetadataImage, proposeMoves } from '@ottla/metadata-core';
import type { SeededRandomness } from '@ottla/testing';
import type { History } from '../history/history.ts';
import type { Cluster, Member } from './cluster.ts';
import type { Crashes } from './crashes.ts';
import type { ClusterSwarm } from './swarm.ts';

export interface MembershipOptions {
  readonly cluster: Cluster;
  readonly crashes: Crashes;
  readonly chance: SeededRandomness;
  readonly swarm: ClusterSwarm;
  readonly history: History;
  readonly note: (what: string) => void;
  readonly pause: (delayMs: number) => Promise<void>;
}

type Metadata = NonNullable<Member['machine']['node']>['metadata'];

const repeatMs = 300;
/** The timeout of a request. It is needed because a node that was killed never responds. */
const responseWithinMs = 10_000;
/** The longest time between the two changes. */
const betweenMsMax = 2000;

/** Resolves when all changes of this run are complete. */
export async function changeMembership(options: MembershipOptions): Promise<void> {
  const { cluster, chance, swarm, pause } = options;
  const { newcomer } = cluster;
  if (newcomer === undefined) return;
  await pause(chance.between(1, swarm.safetyMs / 2));
  await addNode(options, newcomer);
  if (!swarm.shrinks) return;
  await pause(chance.between(1, betweenMsMax));
  await removeNode(options, chance.pick(cluster.members));
}

/** Starts the new node. A voter is also added to the quorum; a node that is only a broker joins by itself. */
async function addNode(options: MembershipOptions, newcomer: Member): Promise<void> {
  const { cluster, swarm, history } = options;
  const running = newcomer.supervisor.up();
  const { id, peerAddress: address } = newcomer;
  if (swarm.newcomer === 'voter')
    await untilDone(options, `add ${newcomer.host}`, ({ quorum }) =>
      quorum.changeMembers({ add: [{ id, address }], remove: [] }),
    );
  await running;
  cluster.join(newcomer);
  history.tally.add(swarm.newcomer === 'voter' ? 'voter added' : 'broker added');
}

/** Moves the replicas of a node to the others, stops it, and removes it from the quorum and from the list of brokers. */
async function removeNode(options: MembershipOptions, leaver: Member): Promise<void> {
  const { cluster, crashes, chance, history, note } = options;
  const { id, host, machine, supervisor } = leaver;
  note(`removes ${host}`);
  cluster.leaving = id;
  // Other brokers become leaders.
  history.leadersChange = true;
  await moveReplicas(options, id);
  cluster.retire(leaver);
  await crashes.restarted(leaver);
  await supervisor.up();
  machine.resume();
  const leave = (): Promise<void> =>
    untilDone(options, `remove ${host}`, ({ quorum }) => quorum.changeMembers({ add: [], remove: [id] }));
  const stopsFirst = chance.chance(0.5);
  if (!stopsFirst) await leave();
  await machine.stop();
  if (stopsFirst) await leave();
  // Topics that were created meanwhile can have replicas on it.
  await moveReplicas(options, id);
  await untilDone(options, `unregister ${host}`, async (metadata) => {
    const result = await metadata.submit({ kind: 'unregisterBroker', brokerId: id as BrokerId });
    return result.kind === 'committed' ? result.reply.outcome : result.outcome;
  });
  await moveReplicas(options, id);
  history.tally.add('node removed');
}

const successCodes: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  // An earlier request without a response was successful.
  ErrorCode.VOTER_NOT_FOUND,
  ErrorCode.BROKER_ID_NOT_REGISTERED,
]);

/** Sends the request to random nodes until it is complete. */
async function untilDone(
  options: MembershipOptions,
  what: string,
  request: (metadata: Metadata) => Promise<ProtocolOutcome>,
): Promise<void> {
  const { note, pause } = options;
  for (;;) {
    const metadata = anyMetadata(options);
    if (metadata !== undefined) {
      const outcome = await Promise.race([request(metadata), pause(responseWithinMs)]);
      note(`${what}: ${outcome?.code ?? 'no answer'} ${outcome?.message ?? ''}`);
      if (outcome !== undefined && successCodes.has(outcome.code)) return;
    }
    await pause(repeatMs);
  }
}

/** Resolves when no partition has a replica on this broker. */
export async function moveReplicas(
  options: MembershipOptions,
  id: number,
  kind: 'decommission' | 'decommissionHost' = 'decommission',
): Promise<void> {
  const { note, pause } = options;
  const brokerId = id as BrokerId;
  for (;;) {
    const metadata = anyMetadata(options);
    const isCurrent =
      metadata !== undefined && (await Promise.race([metadata.caughtUp(), pause(responseWithinMs)])) === true;
    if (isCurrent) {
      const image = metadata.image();
      if (!hasReplicas(image, brokerId)) return;
      const proposed = proposeMoves(image, { kind, brokerId });
      if (!proposed.ok) note(`moves from n${id}: ${proposed.outcome.message}`);
      else if (proposed.moves.length > 0) {
        const partitions = proposed.moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }));
        void metadata.submit({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: false });
      }
    }
    await pause(repeatMs);
  }
}

function hasReplicas({ topics }: MetadataImage, id: BrokerId): boolean {
  for (const { partitions } of topics.values())
    if (partitions.some(({ replicas }) => replicas.includes(id))) return true;
  return false;
}

/** The metadata service of a random running node that is not being removed. */
export function anyMetadata({ cluster, chance }: MembershipOptions): Metadata | undefined {
  const nodes = cluster.members.flatMap(({ id, machine }) => (id === cluster.leaving ? [] : (machine.node ?? [])));
  return nodes.length === 0 ? undefined : chance.pick(nodes).metadata;
}
