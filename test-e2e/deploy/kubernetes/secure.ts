/** Running pods with TLS and logins, by the steps of docs/operations/kubernetes.md and helm.md. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { program } from '../../support/node-process.ts';
import { type Finished, runToEnd } from '../../support/processes.ts';
import { expectExit } from '../../support/test.ts';
import { checkSecured } from '../secured-deployment.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';

type Check = () => Promise<void>;

/** Creates the Secret `ottla-security`. `deploy` starts the pods, and calls the check while they run. */
export async function runSecure(
  cluster: KubernetesCluster,
  folder: string,
  deploy: (check: Check, directory: string) => Promise<void>,
): Promise<void> {
  const directory = join(mkdtempSync(join(folder, 'secure-')), 'security');
  const machines = cluster.machines.map(({ address }) => address);
  const service = ['ottla.ottla', 'ottla', 'ottla.ottla.svc', 'ottla.ottla.svc.cluster.local'];
  const hosts = [...service, '*.ottla-nodes.ottla.svc', ...machines].join();
  const subjects = ['--node', '10-12', '--host', hosts, '--connect', 'ottla-connect,ottla-connect.ottla'];
  expectExit(await ottla('security', 'init', directory, ...subjects));
  await cluster.kubectl('delete', 'secret', 'ottla-security', '--ignore-not-found');
  const secret = ['secret', 'generic', 'ottla-security', '--from-file', directory];
  await cluster.kubectl('create', ...secret);
  const files = await cluster.kubectl('describe', 'secret', 'ottla-security');
  expect(files, 'the Secret has the key of the CA').not.toContain('ca.key');
  const inside: typeof ottla = (...parameters) =>
    cluster.pods.exec('ottla-0', 'ottla', ...parameters, '--bootstrap-server', 'ottla.ottla:9093');
  const outside: typeof ottla = (...parameters) => ottla(...parameters, '--bootstrap-server', cluster.bootstrap.grpc);
  const check: Check = async () => {
    // The kube-proxy of each machine routes a Service only some time after its pods are ready.
    await expect.poll(() => inside('topic', 'list')).toMatchObject({ code: 0 });
    await expect.poll(() => outside('topic', 'list', '--profile', directory)).toMatchObject({ code: 0 });
    await cluster.withHttpPort((address) =>
      checkSecured({ directory, inside, outside, metrics: { address, serverName: 'localhost' } }),
    );
    console.log('  secure: clients inside and outside have logged in');
  };
  await deploy(check, directory);
}

/** The steps of docs/operations/certificates.md. No pod restarts, and the administrator can log in after each step. */
export async function replaceCa(cluster: KubernetesCluster, directory: string): Promise<void> {
  const pods = cluster.pods.all();
  const secret = ['secret', 'generic', 'ottla-security', '--from-file', directory];
  for (const step of [1, 2, 3]) {
    expectExit(await ottla('security', 'replace-ca', directory, `--step=${step}`));
    const input = await cluster.kubectl('create', ...secret, '--dry-run=client', '-o', 'yaml');
    expectExit(await runToEnd([...cluster.plane.command, 'replace', '-f', '-'], { input }));
    // A kubelet updates the files of a changed pod immediately, and otherwise within about a minute.
    await cluster.kubectl('annotate', 'pods', '--all', '--overwrite', `step=${step}`);
    await cluster.until(`all nodes have the files of step ${step}`, () =>
      pods.every(({ name }) => cluster.pods.output(name).split('tls.reloaded').length > step),
    );
    await cluster.ottla('topic', 'create', `step-${step}`);
    expectExit(await ottla('topic', 'list', '--profile', directory, '--bootstrap-server', cluster.bootstrap.grpc));
  }
  expect(cluster.pods.all(), 'a new CA has restarted a pod').toEqual(pods);
}

function ottla(...parameters: readonly string[]): Promise<Finished> {
  return runToEnd([process.execPath, program, ...parameters]);
}
