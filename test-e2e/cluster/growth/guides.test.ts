/** The commands of the guides as printed, on machines with Debian's /etc/hosts. Certificates have host names, and no address of the network. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import { guideBlocks } from '../../support/guide-blocks.ts';
import { root } from '../../support/processes.ts';
import { lightJava } from '../../support/programs/java.ts';
import { findKafka } from '../../support/programs/kafka-distribution.ts';
import { findKcat } from '../../support/requirements.ts';
import { addressOf, type Host, test } from './network.ts';

test('a plain node grows to three, and keeps its local clients', async ({ network, need }) => {
  need(await findKcat());
  const kafka = need(await findKafka(console.log));
  const [a, b, c, client] = await Promise.all([
    network.host('a'),
    network.host('b'),
    network.host('c'),
    network.host('client'),
  ]);
  await a.start('ottla start');
  await a.run('ottla topic create orders --partitions 3; echo before | ottla produce orders');
  await a.stop();

  const lines = blockWith('cluster.md', '# on a').trim().split('\n');
  expect(lines).toHaveLength(3);
  await Promise.all([a, b, c].map((host, index) => host.start(lines[index]!)));

  await untilReplicated(client, '--bootstrap-server b:9093');
  await a.run('echo local | ottla produce orders; echo local-kcat | kcat -P -b 127.0.0.1:9092 -t orders');
  await expectDelivery(client, { server: 'a', kafka, earlier: ['before', 'local', 'local-kcat'] });
  expect(await problemsOf(a, '')).toEqual([]);
});

test('a secured cluster starts on three machines, and a fourth joins', async ({ network, need }) => {
  need(await findKcat());
  const kafka = need(await findKafka(console.log));
  const [a, b, c, d, client] = await Promise.all([
    network.host('a'),
    network.host('b'),
    network.host('c'),
    network.host('d'),
    network.host('client'),
  ]);
  await client.run(blockWith('secure-cluster.md', '--node 1=a.example'));
  const line = blockWith('secure-cluster.md', '--host a.example');
  await Promise.all(
    [a, b, c].map((host, index) => {
      copyCertificates(client, host, index + 1);
      return host.start(line.replace('-id 1 --host a.', `-id ${index + 1} --host ${host.name}.`));
    }),
  );
  await client.run('ottla topic create orders --partitions 8 --profile secure');

  const [issue, join] = blockWith('cluster.md', 'security issue').trim().split('\n');
  await client.run(issue!);
  copyCertificates(client, d, 4);
  await d.start(join!);

  await client.run('ottla topic create other --partitions 4 --replication-factor 4 --profile secure');
  await expectDelivery(client, { server: 'a.example', kafka, isSecured: true });
  await expectDelivery(client, { server: 'd', kafka, isSecured: true, topic: 'other' });
  expect(await problemsOf(client)).toEqual([]);
});

test('a secured node advertises its name, and doctor reports an address that its certificate lacks', async ({
  network,
  need,
}) => {
  need(await findKcat());
  const kafka = need(await findKafka(console.log));
  const [a, client] = await Promise.all([network.host('a'), network.host('client')]);
  // As on machines whose name is in DNS.
  writeFileSync(join(a.home, 'hosts'), `127.0.0.1 localhost\n${addressOf('a')} a.example\n`);
  await client.run('ottla security init secure --node 1=a.example');
  copyCertificates(client, a, 1);

  await a.start('ottla start --config secure/node.yaml --host a.example');
  await client.run('ottla topic create orders --profile secure');
  await expectDelivery(client, { server: 'a.example', kafka, isSecured: true });
  expect(await problemsOf(client)).toEqual([]);

  await a.stop();
  await a.start('ottla start --config secure/node.yaml --host 0.0.0.0');
  expect(await problemsOf(client)).toMatchObject([
    { level: 'warning', found: expect.stringContaining(`does not cover ${addressOf('a')}`) },
  ]);

  await a.stop();
  await a.start(`ottla start --config secure/node.yaml --host 0.0.0.0 --set advertised.listeners=PLAINTEXT://a:9092`);
  const problems = await problemsOf(client);
  expect(problems).toMatchObject([{ level: 'warning', found: expect.stringContaining('does not cover a,') }]);
  const [, advice] = /`(ottla security issue DIR [^`]+)`/.exec(problems[0]!.remedy) ?? [];
  await client.run(advice!.replace('DIR', 'secure'));
  copyCertificates(client, a, 1);
  await a.logs(/tls\.reloaded/);
  expect(await problemsOf(client)).toEqual([]);
  await client.run(`echo again | kcat -P -b a:9092 -t orders ${kcatLogin(client)}`);
});

function blockWith(page: string, text: string): string {
  const block = guideBlocks(`../operations/${page}`, 'sh').find((one) => one.includes(text));
  if (block === undefined) throw new Error(`${page} has no block with "${text}"`);
  return block;
}

interface Finding {
  readonly level: string;
  readonly check: string;
  readonly remedy: string;
}

/** The problems that `doctor` finds, and its warnings about certificates. A busy test machine has slow syncs, which are left out. */
async function problemsOf(host: Host, flags = '--profile secure'): Promise<Finding[]> {
  const findings = JSON.parse((await host.attempt(`ottla doctor --json ${flags}`)).stdout) as Finding[];
  return findings.filter(
    ({ level, check }) => check === 'certificate' || (level === 'problem' && check !== 'sync of the disk'),
  );
}

function copyCertificates(from: Host, to: Host, nodeId: number): void {
  for (const name of ['node.yaml', 'ca.pem', 'admin.password', `node-${nodeId}.pem`])
    cpSync(join(from.home, 'secure', name), join(to.home, 'secure', name));
}

async function untilReplicated(host: Host, flags: string): Promise<void> {
  const inSync = async (): Promise<number[]> => {
    const described = await host.run(`ottla topic describe orders --json ${flags}`);
    return [...described.matchAll(/"inSyncReplicaIds": ?\[([^\]]*)\]/g)].map(([, ids]) => ids!.split(',').length);
  };
  await expect.poll(inSync, { interval: 2_000 }).toEqual([3, 3, 3]);
}

function kcatLogin({ home }: Host): string {
  const password = readFileSync(join(home, 'secure/admin.password'), 'utf8').trim();
  const tls = ['security.protocol=SASL_SSL', 'ssl.ca.location=secure/ca.pem'];
  const login = ['sasl.mechanism=SCRAM-SHA-512', 'sasl.username=admin', `sasl.password=${password}`];
  return [...tls, ...login].map((setting) => `-X ${setting}`).join(' ');
}

interface Delivery {
  /** The only host that the clients are given. */
  readonly server: string;
  /** The class path of Kafka's tools. */
  readonly kafka: string;
  readonly isSecured?: boolean;
  readonly topic?: string;
  /** The values that the topic already has. */
  readonly earlier?: readonly string[];
}

/** kcat, the Java client and the SDK each write 20 keys, which are spread over the partitions, and kcat reads them all. */
async function expectDelivery(client: Host, delivery: Delivery): Promise<void> {
  const { server, kafka, isSecured = false, topic = 'orders', earlier = [] } = delivery;
  const valuesOf = (writer: string): string[] => Array.from({ length: 20 }, (_, index) => `${writer}-${index}`);
  const lines = (writer: string): string =>
    `printf '%s\\n' ${valuesOf(writer)
      .map((value) => `${value}:${value}`)
      .join(' ')}`;
  const kcat = `kcat -b ${server}:9092 -t ${topic} ${isSecured ? kcatLogin(client) : ''}`;
  const java = `${lightJava.join(' ')} -cp '${kafka}' org.apache.kafka.tools.ConsoleProducer`;
  const javaLogin = isSecured ? '--command-config secure/client.properties' : '';
  const options = { bootstrapServers: `${server}:9093`, ...(isSecured && { profile: 'secure' }) };
  const program = `
    import { connect } from '${pathToFileURL(`${root}dist/client.js`).href}';
    const client = await connect(${JSON.stringify(options)});
    const producer = await client.producer();
    await producer.sendMany(${JSON.stringify(valuesOf('sdk').map((value) => ({ topic, key: value, value })))});
    await client.close();`;
  writeFileSync(join(client.home, 'send.mjs'), program);

  await client.run(`${lines('kcat')} | ${kcat} -P -K: -X message.timeout.ms=60000`);
  await client.run(
    `${lines('java')} | ${java} --bootstrap-server ${server}:9092 --topic ${topic} --reader-property parse.key=true --reader-property key.separator=: ${javaLogin}`,
  );
  await client.run('node send.mjs');

  const read = (await client.run(`${kcat} -C -e -q`)).trim().split('\n');
  expect(read.toSorted()).toEqual([...earlier, ...['kcat', 'java', 'sdk'].flatMap(valuesOf)].toSorted());
}
