/**
 * The steps of docs/operations/security.md on three nodes under load: an open cluster is secured, its certificates are renewed, and its CA
 * is replaced. No acknowledged record may be lost, and the SDK may return no error.
 */

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect } from 'vitest';
import { runOttla } from '../../support/cluster/deployment.ts';
import { stuckAfterMs } from '../../support/cluster/healthy.ts';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { ReplicatedLoad } from '../../support/load/replicated-load.ts';
import { expectExit, test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { SecuredLoad } from './secured-load.ts';

const topic = 'secured';

test('a cluster is secured, renews its certificates and replaces its CA without a lost record', async ({
  startCluster,
}) => {
  let environment: Record<string, string> = {};
  const envOf = (): Record<string, string> => environment;
  const cluster = await startCluster({ withoutProxies: true, envOf, logLevel: 'info' });
  const [directory, next] = [join(cluster.folder, 'security'), join(cluster.folder, 'next')];
  const plain = await ReplicatedLoad.started('open', cluster.members, { rate: 30, hasGroup: true });
  await Promise.all([security('init', directory), security('init', next)]);

  console.log('  all ports take TLS and plain text');
  const secured = { OTTLA_CONFIG: join(directory, 'node.yaml') };
  environment = {
    ...secured,
    OTTLA_SECURITY_ALLOW_PLAINTEXT: 'true',
    OTTLA_SUPER_USERS: 'User:admin;User:ANONYMOUS',
  };
  await restartAll(cluster, () => plain.served());
  const load = await startSecuredLoad(cluster, directory, next);
  expect.soft(await plain.finish()).toEqual([]);

  console.log('  all ports require TLS');
  environment = secured;
  await restartAll(cluster, () => load.served());
  // A restarted node tries TLS first, which the nodes that have no certificate yet report.
  expect.soft(cluster.warnings(0, /this port has none/)).toEqual([]);
  const { code, stderr } = await cluster.cli('topic', 'list');
  expect.soft(code, 'the exit code of a command in plain text').toBe(1);
  expect.soft(stderr).toContain('requires TLS');

  console.log('  the certificates are renewed');
  await security('renew', directory);
  await untilServed(cluster, directory);
  await load.served();

  console.log('  the CA is replaced');
  await replaceAuthority(cluster, directory, next);
  // New connections between the nodes and from the clients show that all of them trust the new CA.
  await restart(cluster, cluster.members[0]!);
  await load.served();
  await load.finish();
});

async function security(...parameters: readonly string[]): Promise<void> {
  expectExit(await runOttla(['security', ...parameters]));
}

async function restartAll(cluster: RealCluster, served: () => Promise<unknown>): Promise<void> {
  for (const member of cluster.members) {
    await restart(cluster, member);
    await served();
  }
}

async function restart(cluster: RealCluster, member: Member): Promise<void> {
  expect(await cluster.stop(member), `the exit code of node ${member.id}`).toBe(0);
  await cluster.start(member);
  const url = `http://127.0.0.1:${member.ports.http}/readyz/replicas`;
  await until(`node ${member.id} is in sync`, async () => (await fetch(url)).ok, stuckAfterMs);
}

async function startSecuredLoad(cluster: RealCluster, directory: string, next: string): Promise<SecuredLoad> {
  const [passwordFile, password] = [join(cluster.folder, 'app.password'), 'the password of app'];
  writeFileSync(passwordFile, password);
  const asAdmin = (...parameters: string[]): Promise<string> =>
    cluster.mustCli(...parameters, '--profile', join(directory, 'profile.yaml'));
  await Promise.all([
    asAdmin('topic', 'create', topic, '--partitions', '6', '--replication-factor', '3'),
    asAdmin('user', 'create', 'app', '--new-password-file', passwordFile),
    asAdmin('acl', 'grant', 'app', '--producer', '--consumer', '--topic', topic, '--group', topic),
  ]);
  const client = { topic, username: 'app', password, caFile: join(directory, 'ca.pem') };
  const load = new SecuredLoad(cluster.members, { ...client, authorities: [caOf(directory), caOf(next)] });
  await load.served();
  return load;
}

/** Trust both, change the certificates, trust only the new one. */
async function replaceAuthority(cluster: RealCluster, directory: string, next: string): Promise<void> {
  const replace = async (nameOf: (member: Member) => string, text: (name: string) => string): Promise<void> => {
    const before = cluster.members.map(reloadsOf);
    for (const name of new Set(cluster.members.map(nameOf))) {
      writeFileSync(join(directory, 'new'), text(name));
      renameSync(join(directory, 'new'), join(directory, name));
    }
    const isDone = (): boolean => cluster.members.every((member, index) => reloadsOf(member) > before[index]!);
    await until('all nodes have read the files', isDone, stuckAfterMs);
  };
  await replace(
    () => 'ca.pem',
    () => caOf(directory) + caOf(next),
  );
  await replace(
    ({ id }) => `node-${id}.pem`,
    (name) => readFileSync(join(next, name), 'utf8'),
  );
  await replace(
    () => 'ca.pem',
    () => caOf(next),
  );
  cpSync(join(next, 'private'), join(directory, 'private'), { recursive: true });
  await untilServed(cluster, directory);
}

function reloadsOf({ node }: Member): number {
  return node?.output().split('tls.reloaded').length ?? 0;
}

/** Until the ports of each node show the certificate that its file has now. */
async function untilServed({ members }: RealCluster, directory: string): Promise<void> {
  for (const { id, ports } of members) {
    const own = readFileSync(join(directory, `node-${id}.pem`), 'utf8');
    for (const [name, port] of Object.entries(ports))
      await until(
        `the ${name} port of node ${id} has its new certificate`,
        async () => {
          const socket = connect({ host: '127.0.0.1', port, ca: caOf(directory), cert: own, key: own });
          await once(socket, 'secureConnect');
          const { serialNumber } = socket.getPeerCertificate();
          socket.on('error', () => undefined).destroy();
          return serialNumber === new X509Certificate(own).serialNumber;
        },
        stuckAfterMs,
      );
  }
}

function caOf(directory: string): string {
  return readFileSync(join(directory, 'ca.pem'), 'utf8');
}
