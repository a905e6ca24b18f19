/** A planned move under load: check, create, faults on both sides, promote, and the applications on Ottla. */
import { ok, strictEqual } from 'node:assert';
import { withAdmin as withOttlaAdmin } from '../../support/cluster/healthy.ts';
import { runToEnd } from '../../support/processes.ts';
import { withAdmin } from '../../support/topics.ts';
import { Group, positionsOfOrders } from './group.ts';
import { user } from './kafka-source.ts';
import { Load, loadTopics, mustBeEqual, mustHaveAll, readTopic } from './records.ts';
import { eventually, type Stage, writeWithKcat } from './stage.ts';

export async function move(stage: Stage): Promise<void> {
  const { source, cluster, report } = stage;
  const load = await fillSource(stage);
  await checkLogins(stage);
  await cluster.mustCli('mirror', 'create', 'old', ...source.flags());
  report('the mirror exists');
  await source.createTopic('late', {}, 1);
  if (source.plan.brokers > 1) await killLeaders(stage, load);
  await load.advance();
  await changeSource(stage);

  const groups = stage.members.map((program) => new Group(stage, program));
  await consume(stage, groups, source.bootstrap);
  report('the groups have left Kafka');
  // These records are the lag that the groups take with them.
  await load.advance();
  await load.stop();
  await compare(stage);
  await cluster.mustCli('mirror', 'promote', 'old');
  await mustHideSecret(stage);
  await source.close();
  report('promoted; Kafka is gone');

  await produceOnTarget(stage, load);
  const before = groups.map(({ processed }) => processed.size);
  const count = await consume(stage, groups, stage.target);
  for (const [index, { name, repeatedCount }] of groups.entries()) {
    strictEqual(repeatedCount, 0, `${name} has repeated ${repeatedCount} records`);
    report(`${name}: each of ${count} records once, ${before[index]} of them from Kafka`);
  }
}

/** The mirror begins with logs that have gaps, and a start inside of a batch. */
async function fillSource(stage: Stage): Promise<Load> {
  const { source } = stage;
  for (const [topic, configs] of Object.entries(loadTopics)) await source.createTopic(topic, configs);
  const load = new Load(stage, source.bootstrap, 'before');
  await load.advance();
  await deleteRecords(stage, 25);
  await eventually(async () =>
    ok(!(await readTopic(stage, source.bootstrap, 'profiles')).has('0 1'), 'Kafka does not compact'),
  );
  stage.report('Kafka has transactions, gaps and deleted records');
  return load;
}

function deleteRecords({ source }: Stage, offset: number): Promise<void> {
  const partitions = [0, 1, 2].map((partition) => ({ partition, offset: String(offset) }));
  return eventually(() =>
    withAdmin(source.bootstrap, async (admin) => {
      // KafkaJS deletes only in topics whose leaders it has looked up.
      await admin.fetchTopicOffsets('audit');
      await admin.deleteTopicRecords({ topic: 'audit', partitions });
    }),
  );
}

async function checkLogins({ source, cluster }: Stage): Promise<void> {
  const bearer = 'sasl.mechanism=OAUTHBEARER';
  for (const lines of [['sasl.mechanism=PLAIN'], [bearer, 'sasl.oauthbearer.token.provider=unsigned']])
    await cluster.mustCli('mirror', 'check', ...source.flags(...lines));
  const mistakes = {
    'Check the credentials': ['sasl.password=mistyped'],
    'does not offer SCRAM-SHA-256': ['sasl.mechanism=SCRAM-SHA-256'],
    invalid_token: [bearer, 'sasl.oauthbearer.token=mistyped'],
  };
  for (const [message, lines] of Object.entries(mistakes)) {
    const { code, stdout, stderr } = await cluster.cli('mirror', 'check', ...source.flags(...lines));
    const output = (stdout + stderr).replace(/\s+/g, ' ');
    ok(code !== 0 && output.includes(message), `check must fail with "${message}": ${output}`);
  }
}

/** The copy must go on while each of them is away. */
async function killLeaders(stage: Stage, load: Load): Promise<void> {
  const { source, cluster, report } = stage;
  await untilCopied(stage, load);
  const { topics } = await withAdmin(source.bootstrap, (admin) => admin.fetchTopicMetadata({ topics: ['payments'] }));
  ok(
    topics[0]?.partitions.some(({ leader }) => leader === 2),
    'broker 2 of Kafka leads no partition',
  );
  await source.kill(2);
  await untilCopied(stage, load);
  report('the copy goes on after the kill of a leader of Kafka');

  const [described] = await withOttlaAdmin(cluster, (admin) => admin.describeTopics(['payments']));
  const leader = cluster.members.find(({ id }) => described?.partitions.some(({ leaderId }) => leaderId === id));
  ok(leader !== undefined, 'payments has no leader');
  await cluster.kill(leader);
  await Promise.all([source.startBrokers([2]), untilCopied(stage, load)]);
  report(`the copy goes on after the kill of node ${leader.id} of Ottla`);
  await cluster.start(leader);
}

/** Waits for new records, and until Ottla has their offsets. */
async function untilCopied({ cluster }: Stage, load: Load): Promise<void> {
  await load.advance();
  const newest = [...load.acknowledged].flatMap(([topic, records]) =>
    records.slice(-3).map((record) => {
      const [partition = 0, offset = 0] = record.split(' ').map(Number);
      return { topic, partition, offset };
    }),
  );
  await withOttlaAdmin(cluster, async (admin) => {
    for (const { topic, partition, offset } of newest)
      await eventually(async () => {
        const [end] = await admin.listOffsets([{ topic, partition }], 'latest');
        ok((end?.offset ?? 0) > offset, `the copy of ${topic}-${partition} ends at ${end?.offset}, before ${offset}`);
      });
  });
}

async function changeSource(stage: Stage): Promise<void> {
  const { bootstrap } = stage.source;
  const topicPartitions = [{ topic: 'late', count: 3 }];
  await withAdmin(bootstrap, (admin) => admin.createPartitions({ topicPartitions, timeout: 30_000 }));
  await deleteRecords(stage, 77);
  await eventually(() => writeWithKcat(bootstrap, 'late', 'kcat'));
}

/** The groups run until they have processed the records that exist now. Returns the number of these. */
async function consume(stage: Stage, groups: readonly Group[], bootstrap: string): Promise<number> {
  const positions = await positionsOfOrders(stage, bootstrap);
  for (const group of groups) group.start(bootstrap);
  for (const group of groups) await group.untilProcessed(positions);
  await Promise.all(groups.map((group) => group.stop()));
  return positions.length;
}

async function compare(stage: Stage): Promise<void> {
  const { cluster, target } = stage;
  await eventually(async () => {
    const [late] = await withOttlaAdmin(cluster, (admin) => admin.describeTopics(['late']));
    strictEqual(late?.partitions.length, 3, 'the new partitions do not follow');
  });
  const written = await runToEnd(['kcat', '-P', '-b', target, '-t', 'orders'], { input: 'too early\n' });
  ok(written.stderr.includes('Policy violation'), `a mirror topic must refuse a write: ${written.stderr}`);
  const counts: string[] = [];
  for (const topic of [...Object.keys(loadTopics), 'late'])
    counts.push(`${topic} ${await eventually(() => mustBeEqual(stage, topic))}`);
  counts.push(`payments with read_committed ${await eventually(() => mustBeEqual(stage, 'payments', 'committed'))}`);
  stage.report(`equal offsets: ${counts.join(', ')}`);
  await cluster.mustCli('mirror', 'verify', 'old');
}

async function mustHideSecret({ cluster }: Stage): Promise<void> {
  const shown = [
    await cluster.mustCli('mirror', 'status', 'old', '--json'),
    ...cluster.members.map(({ node }) => node?.output()),
  ];
  ok(!shown.join().includes(user.password), 'the status or a log shows the password');
  const { stdout } = await runToEnd(['grep', '-rlF', user.password, cluster.folder]);
  strictEqual(stdout, '', `the password is in ${stdout}`);
}

/** The transactional ids are those that wrote to Kafka. */
async function produceOnTarget(stage: Stage, before: Load): Promise<void> {
  const after = new Load(stage, stage.target, 'after');
  await after.advance();
  await after.stop();
  for (const [topic, setting] of Object.entries({
    orders: 'enable.idempotence=true',
    payments: 'transactional.id=one',
  })) {
    await writeWithKcat(stage.target, topic, 'kcat', setting);
    const values = await mustHaveAll(stage, topic, [before, after]);
    strictEqual(values.filter((value) => value.includes('kcat')).length, 300, `${topic} lacks records of librdkafka`);
    const added = values.filter((value) => !value.includes('before')).length;
    stage.report(`${topic} has each acknowledged record once: ${values.length}, ${added} of them from new producers`);
  }
}
