/** At the feature level of 0.5.0, a node refuses an append in a transaction or with deduplication. */
import { KeyedTopic } from '@ottla/keys';
import { TransactionPool } from '@ottla/producer';
import { expect } from 'vitest';
import { findVersion, releases } from '../../support/programs/earlier-version.ts';
import { test } from '../../support/test.ts';

test('appends in a transaction or with deduplication are refused until the cluster is upgraded', async ({
  need,
  startCluster,
}) => {
  const program = need(await findVersion(releases.find(({ level }) => level === 10)!.commit));
  const cluster = await startCluster({ program, nodes: 1, withoutProxies: true });
  const member = cluster.member(1);
  const connection = { bootstrapServers: cluster.bootstrap() };
  const pool = new TransactionPool(connection);
  const keyed = new KeyedTopic<number>('accounts', connection);
  const records = [{ value: 1 }];
  const writes = {
    a: () => pool.transaction((transaction) => keyed.append('a', records, { expected: null, transaction })),
    b: () => keyed.append('b', records, { expected: null, id: 'one', deduplicate: '1h' }),
    c: () => keyed.update('c', () => records, { id: 'one' }),
  };
  const stored = () => Promise.all(Object.keys(writes).map(async (key) => (await keyed.last(key))?.value));
  const expectRefusals = async (message: RegExp): Promise<void> => {
    for (const write of Object.values(writes))
      await expect(write()).rejects.toMatchObject({
        kafkaError: 'UNSUPPORTED_VERSION',
        outcome: 'definitelyFailed',
        message: expect.stringMatching(message),
      });
    expect(await stored()).toEqual([undefined, undefined, undefined]);
    await keyed.update('plain', () => records);
  };
  try {
    await cluster.kill(member);
    member.program = undefined;
    await cluster.start(member);
    await cluster.admin.createTopics([{ name: 'accounts', configs: { 'key.index.enable': 'true' } }]);
    await stored();
    await expectRefusals(/need level 11/);
    await cluster.mustCli('cluster', 'upgrade', '--execute');
    for (const write of Object.values(writes)) await write();
    expect(await stored()).toEqual([1, 1, 1]);
  } finally {
    await Promise.all([pool.close(0), keyed.close(0)]);
  }
});
