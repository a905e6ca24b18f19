/** What files and tutorials for Kafka's images expect of a container, beside its variables. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { runToEnd } from '../../support/processes.ts';
import { docker, findImage } from '../../support/programs/images.ts';
import { expectExit, test } from '../../support/test.ts';
import { kafkaVariables, logsOf, startContainer, untilHealthy } from './containers.ts';

const found = await findImage();
const single = ['--network=none', '--read-only', ...kafkaVariables(0, '0@:9093')];

test("a script for Apache's image starts the node, and a tutorial reads its record", async ({ need }) => {
  const start = 'exec /__cacert_entrypoint.sh etc/kafka/docker/run KAFKA_NUM_PARTITIONS=2';
  const node = await startContainer(...single, '--entrypoint=sh', need(found), '-c', start);
  await untilHealthy(node);
  const flags = '--bootstrap-server localhost:9092 --topic orders';
  const tutorial = `ub kafka-ready 1 60 -b localhost:9092
    echo first | opt/kafka/bin/kafka-console-producer.sh ${flags}
    kafka-console-consumer ${flags} --from-beginning --max-messages 1
    kafka-console-consumer.sh ${flags} --from-beginning --max-messages 1
    kafka-topics ${flags} --describe
    ottla security init relative --node 1=localhost >/dev/null
    ls /var/lib/ottla/relative`;

  expect(await docker('exec', node, 'sh', '-ec', tutorial)).toMatch(/^first\nfirst\n.*PartitionCount: 2.*ca\.pem/s);
  expect(
    await docker('exec', node, 'opt/kafka/bin/kafka-topics.sh', '--bootstrap-server', 'localhost:9092', '--list'),
  ).toContain('orders');
});

test('kafka-server-start runs the node of a mounted file', async ({ need, folder }) => {
  const file = join(folder, 'node.properties');
  writeFileSync(file, 'node.id=7\nlisteners=PLAINTEXT://localhost:29092\nnum.partitions=2\n', { mode: 0o644 });
  const flags = ['--network=none', '--read-only', `--volume=${file}:/my config/node.properties:ro`];
  const command = ['kafka-server-start.sh', '/my config/node.properties', '--override', 'num.partitions=4'];

  const node = await startContainer(...flags, need(found), ...command);
  await untilHealthy(node);

  const topics = 'kafka-topics --bootstrap-server localhost:29092 --topic orders';
  expect(await docker('exec', node, 'sh', '-ec', `${topics} --create; ${topics} --describe`)).toMatch(
    /PartitionCount: 4.*Leader: 7/s,
  );
});

test.for([[['./init.sh']], [['bash', 'init.sh']], [['sh', '-c', 'sh /init.sh']]] as const)(
  'the command %j finds its script and the tools, as in an image that starts in /',
  async ([command], { need, folder }) => {
    const script = join(folder, 'init.sh');
    writeFileSync(script, '#!/bin/sh\n./opt/bitnami/kafka/bin/kafka-storage.sh random-uuid\n', { mode: 0o755 });
    const flags = ['--rm', '--pull=never', '--network=none', `--volume=${script}:/init.sh:ro`];

    expect(await docker('run', ...flags, need(found), ...command)).toMatch(/^[\w-]{22}$/);
  },
);

test('the script of the secure overlay of 0.6.0 writes its files', async ({ need }) => {
  const released = await runToEnd(['git', 'show', 'a37aec40:deploy/compose.secure.yaml']);
  expectExit(released);
  const { services } = parse(released.stdout) as { services: { security: { entrypoint: [string, string, string] } } };
  const [shell, flag, script] = services.security.entrypoint;
  const flags = [
    '--rm',
    '--pull=never',
    '--network=none',
    '--read-only',
    '--volume=/etc/ottla',
    `--entrypoint=${shell}`,
  ];

  const listed = await docker('run', ...flags, need(found), flag, `${script}ottla security renew .; ls /etc/ottla`);

  expect(listed).toMatch(/^ca\.pem$.*^node-3\.pem$/ms);
});

test('the node starts on a kernel without IPv6', async ({ need, folder }) => {
  // socket(AF_INET6, …) fails with EAFNOSUPPORT.
  const rule = {
    names: ['socket'],
    action: 'SCMP_ACT_ERRNO',
    errnoRet: 97,
    args: [{ index: 0, value: 10, op: 'SCMP_CMP_EQ' }],
  };
  const profile = join(folder, 'seccomp.json');
  writeFileSync(profile, JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls: [rule] }));

  const node = await startContainer(...single, `--security-opt=seccomp=${profile}`, need(found));
  await untilHealthy(node);

  const listening = await docker('exec', node, 'cat', '/proc/net/tcp');
  expect(listening.match(/ 0{8}:\w{4} 0{8}:0000 0A/g)).toHaveLength(4);
});

test('after an edit from one node to two, both name the kept volume, and new volumes form the cluster', async ({
  need,
}) => {
  const image = need(found);
  const network = await docker('network', 'create', '--internal', `ottla-edited-${process.pid}`);
  onTestFinished(async () => {
    await docker('network', 'rm', network);
  });
  const start = (id: number, voters: string, ...flags: readonly string[]): Promise<string> =>
    startContainer(
      `--network=${network}`,
      `--network-alias=kafka-${id}`,
      ...kafkaVariables(id, voters),
      ...flags,
      image,
    );
  const both = '1@kafka-1:9093,2@kafka-2:9093';
  const alone = await start(1, '1@kafka-1:9093');
  await untilHealthy(alone);
  await docker('stop', alone);

  const edited = await Promise.all([start(1, both, `--volumes-from=${alone}`), start(2, both)]);
  await expect.poll(() => logsOf(edited[1])).toMatch(/docker compose down.*The settings agree/s);
  expect(await logsOf(edited[0])).toMatch(/other voters.*docker compose down/);
  await docker('stop', ...edited);

  for (const node of await Promise.all([start(1, both), start(2, both)])) {
    await untilHealthy(node);
    expect(await logsOf(node)).not.toContain('Swarm');
  }
});
