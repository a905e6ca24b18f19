/** The image's stand-ins for Kafka's tools, against a node. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { expect, onTestFinished, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { startTool } from './run-tool.ts';

async function run({ ports }: Node, line: string, chunks: readonly string[] = []): Promise<string> {
  return (await startTool(`${line} --bootstrap-server 127.0.0.1:${ports.kafka}`, chunks).ended).trimEnd();
}

test('an init container creates, changes, fills and deletes topics', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const admin = new Admin({ bootstrapServers: `127.0.0.1:${node.ports.grpc}` });
  onTestFinished(() => admin.close());

  expect(await run(node, 'kafka-topics --create --topic a --config retention.ms=3600000')).toBe('Created topic a.');
  expect(await run(node, 'kafka-topics --create -topic a --if-not-exists')).toBe('');
  await expect(run(node, 'kafka-topics --create --topic a')).rejects.toThrow(/TOPIC_ALREADY_EXISTS/);
  await run(node, 'kafka-topics --alter --topic a --partitions 2');
  await run(
    node,
    'kafka-configs --alter --topic a --add-config cleanup.policy=[compact,delete] --delete-config retention.ms',
  );
  expect(await run(node, 'kafka-topics --describe --topic a')).toMatch(
    /PartitionCount: 2\t.*Configs: cleanup.policy=compact,delete\n/,
  );

  await run(node, 'kafka-console-producer --topic b --property parse.key=true --property key.separator=:', [
    'k:1\r\nk',
    ':2\nk:3',
  ]);
  expect(await admin.listOffsets([{ topic: 'b', partition: 0 }], 'latest')).toMatchObject([{ offset: 3 }]);

  await expect(run(node, 'kafka-topics --delete')).rejects.toThrow('Give --topic once.');
  await expect(run(node, 'kafka-topics --delete --topic b --dry-run')).rejects.toThrow(/has no --dry-run/);
  await expect(run(node, 'kafka-topics --describe --topic c')).rejects.toThrow(/does not exist/);
  await run(node, 'kafka-topics --delete --topic a');
  expect(await run(node, 'kafka-topics --list')).toBe('b');
  expect(await run(node, 'kafka-cluster cluster-id')).toBe(`Cluster ID: ${node.clusterId}`);
  expect(await run(node, 'kafka-metadata-quorum describe --status')).toMatch(/^LeaderId: +1$/m);
});

test('a user of sasl.users logs in with the password of the latest start', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-users-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const start = (password: string): Promise<Node> =>
    startNode({
      dataDir: join(folder, 'data'),
      settings: { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.users': `shop="${password}"` },
    });
  await (await start('old')).stop();
  const node = await start('new');
  onTestFinished(() => node.stop());
  const logIn = (password: string): Promise<string> => {
    const file = join(folder, 'client.properties');
    writeFileSync(
      file,
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=shop\nsasl.password=${password}`,
    );
    return run(node, `kafka-broker-api-versions --command-config ${file}`);
  };

  expect(await logIn('new')).toMatch(/\(id: 1 /);
  await expect(logIn('old')).rejects.toThrow(/^The login to the Kafka broker/);
});

test.each(['ub', 'cub', 'dub'])('%s checks what the start scripts for Confluent ask for', async (name) => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const check = (line: string): Promise<string> => startTool(`${name} ${line}`).ended;
  const { kafka } = node.ports;

  await check(`kafka-ready -b 127.0.0.1:${kafka} 1 30`);
  await check(`wait 127.0.0.1 ${kafka} 30`);
  await check('ensure PATH');
  await check(`path ${tmpdir()} writable`);

  await expect(check(`kafka-ready 2 0 --bootstrap-servers 127.0.0.1:${kafka}`)).rejects.toThrow('1 of 2 brokers');
  await expect(check('ensure NO_SUCH_VARIABLE')).rejects.toThrow('is not set');
  await expect(check(`path ${tmpdir()}/no/such/file existence`)).rejects.toThrow('ENOENT');
  await node.stop();
  await expect(check(`wait 127.0.0.1 ${kafka} 0`)).rejects.toThrow('accepts no connection');
});
