/** The faults during a copy. Each resolves when it is over. */
import type { Admin } from '@ottla/admin';
import { partitionOfGroup } from '@ottla/coordinators';
import { killed, type NodeFault, suspended } from '../../support/cluster/node-faults.ts';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { allReportInSync } from '../../support/cluster/under-replicated.ts';
import { sleep, until } from '../../support/wait.ts';
import type { Copier } from './copier.ts';

export interface Arena {
  readonly cluster: RealCluster;
  readonly admin: Admin;
  readonly copiers: readonly Copier[];
  readonly random: (bound: number) => number;
}

/** Resolves with a sentence about what has happened. */
export type CopyFault = (arena: Arena) => Promise<string>;

/** For how long a replaced copier runs beside its successor. */
const zombieMs = 3_000;

export const copyFaults: readonly CopyFault[] = [
  (arena) => onCoordinator(arena, 'transaction', killed),
  async ({ copiers }) => {
    await Promise.all(copiers.map((copier) => copier.killAndStart()));
    return 'copiers killed';
  },
  (arena) => onCoordinator(arena, 'group', suspended),
  (arena) => replaceCopiers(arena, 'same id'),
  async ({ cluster }) => onNode(cluster, await cluster.leader(), killed, 'the metadata leader'),
  (arena) => onCoordinator(arena, 'transaction', suspended),
  (arena) => replaceCopiers(arena, 'new id'),
  (arena) => onCoordinator(arena, 'group', killed),
];

/** Resolves when the copier has reported a commit after this call. */
export function nextCommit(copier: Copier): Promise<void> {
  const before = copier.commits;
  return copier.untilProgress('commits', () => copier.commits > before);
}

/** The node is also a broker, with replicas of all partitions. */
async function onCoordinator(arena: Arena, kind: 'transaction' | 'group', fault: NodeFault): Promise<string> {
  const { cluster, admin, copiers, random } = arena;
  const { program, transactionalId } = copiers[random(copiers.length)] as Copier;
  const [topic, key] =
    kind === 'group' ? ['__consumer_offsets', program.name] : ['__transaction_state', transactionalId];
  const victim = await until(`${key} has a coordinator`, async () => {
    const [described] = await admin.describeTopics([topic], { sizes: false }).catch(() => []);
    const leaderId = described?.partitions[partitionOfGroup(key, described.partitions.length)]?.leaderId;
    return cluster.members.find(({ id }) => id === leaderId);
  });
  return onNode(cluster, victim, fault, `the ${kind} coordinator of ${key}`);
}

async function onNode(cluster: RealCluster, victim: Member, fault: NodeFault, role: string): Promise<string> {
  await fault.run(cluster, victim);
  await until('all replicas are in sync', async () => {
    await sleep(250);
    return allReportInSync(cluster.members);
  });
  return `node ${victim.id}, ${role}, ${fault.name}`;
}

/** A frozen copier continues its transaction after its successor has committed. The id or the group must fence it. */
async function replaceCopiers({ copiers }: Arena, id: 'same id' | 'new id'): Promise<string> {
  await Promise.all(
    copiers.map(async (copier) => {
      const frozen = copier.replace(id);
      await nextCommit(copier);
      frozen.resume();
      await sleep(zombieMs);
      await frozen.kill();
    }),
  );
  return `copiers frozen until a successor with the ${id} had committed`;
}
