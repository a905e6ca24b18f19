/** The last in-sync replica loses the directory of its partition. */
import { rmSync } from 'node:fs';
import { expect } from 'vitest';
import { read, untilPasses, write } from '../../support/cluster/healthy.ts';
import { offline, type Procedure, type Stage } from './stage.ts';

export const lostRecords: readonly Procedure[] = [
  ['an election waits for the replica with the records', awaitReplica, 'A partition that waits for replicas'],
  ['records that were set aside can be read', readSetAside, 'Records that were set aside'],
];

/** Returns the member with the only copy of the record, which is down. The third member keeps the majority of the metadata. */
async function loseLeadersLog(stage: Stage, topic: string) {
  const { cluster } = stage;
  await cluster.mustCli('topic', 'create', topic, '--replication-factor', '2', '--config', 'min.insync.replicas=1');
  await write(cluster, topic, ['kept']);
  const [leader, follower] = await stage.replicasOf(topic);
  await cluster.stop(follower!.member);
  await stage.untilFenced(follower!.member);
  await cluster.kill(leader!.member);
  rmSync(leader!.path, { recursive: true });
  await cluster.start(leader!.member);
  await untilDoctorReports(
    stage,
    `of ${topic}: the election compares the logs of the replicas, and waits for node ${follower!.id}`,
  );
  expect((await cluster.cli('topic', 'describe', topic)).stderr).toContain(`waits for node ${follower!.id}`);
  return follower!.member;
}

async function awaitReplica(stage: Stage): Promise<void> {
  await stage.cluster.start(await loseLeadersLog(stage, 'compared'));
  expect(await read(stage.cluster, 'compared'), 'the records of compared').toEqual(['kept']);
  await stage.cluster.mustCli('topic', 'delete', 'compared');
}

async function readSetAside(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const late = await loseLeadersLog(stage, 'forked');
  await cluster.mustCli('topic', 'elect-leaders', 'forked', '--unclean');
  await write(cluster, 'forked', ['new']);
  await cluster.start(late);
  const [file = ''] = /\S+\.diverged-\S+\.log/.exec(await untilDoctorReports(stage, '.diverged-')) ?? [];
  expect(await offline('record', 'dump', file), 'the records of the file').toEqual('kept\n');
  expect(await read(cluster, 'forked'), 'the records of forked').toEqual(['new']);
  const isAlerting = async (): Promise<boolean> =>
    /^ottla_diverged_ranges\S* 1$/m.test(await (await fetch(`http://127.0.0.1:${late.ports.http}/metrics`)).text());
  await untilPasses(async () => expect(await isAlerting(), 'whether a metric shows the file').toBe(true));
  rmSync(file);
  await untilPasses(async () => expect(await isAlerting(), 'whether a metric shows the deleted file').toBe(false));
  await cluster.mustCli('topic', 'delete', 'forked');
}

async function untilDoctorReports({ cluster }: Stage, text: string): Promise<string> {
  let output = '';
  await untilPasses(async () => {
    output = (await cluster.cli('doctor', '--json')).stdout;
    expect(output, 'the output of doctor').toContain(text);
  });
  return output;
}
