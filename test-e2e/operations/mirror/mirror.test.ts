/** Mirrors of real Kafka clusters of three versions, and what clients do at the switch. */
import { type MemberProgram, memberPrograms, nodeMembers, scriptMember } from '../../clients/groups/member-programs.ts';
import { findKafka, kafkaVersion } from '../../support/programs/kafka-distribution.ts';
import { type Found, findGoClients } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { moveApplications } from './applications.ts';
import { pauseDuringMove } from './long-pause.ts';
import { move } from './move.ts';
import { onStage } from './stage.ts';
import { switchAddress } from './switch.ts';

interface Clients {
  /** The path of the program in go/. */
  readonly franzGo: string;
  readonly members: Readonly<Record<'none' | 'franzGo' | 'classic' | 'all', readonly MemberProgram[]>>;
}

const cases = [
  {
    name: 'a move under load and faults keeps each record and offset',
    version: kafkaVersion,
    brokers: 2,
    members: 'all',
    run: move,
  },
  {
    name: 'a move under load and faults keeps each record and offset',
    version: '3.9.1',
    brokers: 2,
    members: 'classic',
    run: move,
  },
  {
    name: 'a move under load keeps each record and offset',
    version: '2.8.2',
    brokers: 1,
    members: 'franzGo',
    run: move,
  },
  {
    name: 'running consumers behave as the guide says when the address switches',
    version: kafkaVersion,
    brokers: 1,
    members: 'classic',
    run: switchAddress,
  },
  {
    name: 'share groups and a Streams application move by the advice of the commands',
    version: kafkaVersion,
    brokers: 1,
    members: 'none',
    run: moveApplications,
  },
  {
    name: 'a mirror continues after a pause in which its partition was compacted and moved',
    version: kafkaVersion,
    brokers: 2,
    members: 'none',
    run: pauseDuringMove,
  },
] as const;

let clients: Found<Clients> | undefined;

for (const { name, version, brokers, members, run } of cases)
  test(`from Kafka ${version}: ${name}`, async ({ need, skip, folder, startCluster }) => {
    clients ??= await findClients();
    const found = need(clients);
    const plan = {
      classPath: need(await findKafka(console.log, version)),
      brokers,
      usesZooKeeper: version.startsWith('2.'),
    };

    await onStage({ plan, folder, startCluster, franzGo: found.franzGo, members: found.members[members] }, (stage) =>
      run(stage, skip),
    );
  });

async function findClients(): Promise<Found<Clients>> {
  const go = await findGoClients('operations/mirror');
  const programs = await memberPrograms();
  if ('missing' in go) return go;
  if (typeof programs === 'string') return { missing: programs };
  const franzGo: MemberProgram = {
    ...scriptMember('franz-go', []),
    command: ({ kafka, topic, group }) => [go.found, 'member', kafka, topic, group],
  };
  const classic = [programs.java, forBacklog(programs.librdkafka), franzGo, nodeMembers.kafkajs];
  const all = [...classic, forBacklog(programs.librdkafkaServer)];
  return { found: { franzGo: go.found, members: { none: [], franzGo: [franzGo], classic, all } } };
}

/** With a commit after each 100 records, librdkafka reads more slowly than the load writes. */
function forBacklog(program: MemberProgram): MemberProgram {
  return { ...program, command: (joining) => [...program.command(joining), '--records-per-commit', '2000'] };
}
