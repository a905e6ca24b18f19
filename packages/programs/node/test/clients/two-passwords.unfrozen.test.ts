import { Admin } from '@ottla/admin';
import { Connection } from '@platformatic/kafka';
import { alterUserScramCredentialsV0 } from '@platformatic/kafka/apis';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

test('the doctor names users who may have two passwords, until its advice is followed', async () => {
  await using node = await startNode({ memory: true });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  onTestFinished(() => admin.close());
  const findings = async () => (await admin.diagnose()).filter(({ check }) => check === 'passwords');
  const credential = (name: string, mechanism: number) => {
    return { name, mechanism, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32 * mechanism) };
  };
  await admin.users.create('paired', 'secret');
  const kafka = new Connection('test');
  await kafka.connect('127.0.0.1', node.ports.kafka);
  const upsertions = [credential('both', 1), credential('both', 2), credential('single', 2)];
  await alterUserScramCredentialsV0.api.async(kafka, [], upsertions);
  await kafka.close();

  expect(await findings()).toMatchObject([
    { level: 'warning', found: expect.stringMatching(/may differ.* for both$/) },
  ]);
  await admin.users.changePassword('both', 'secret');
  expect(await findings()).toEqual([]);
});
