/**
 * The services of deploy/compose.yaml with deploy/compose.secure.yaml, as plain processes with their variables, volumes and host names.
 * Then the user `admin` is recovered as docs/operations/users.md describes it.
 */

import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { program } from '../../support/node-process.ts';
import { type Finished, root, runToEnd } from '../../support/processes.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { checkSecured, expectOutput } from '../secured-deployment.ts';
import { type ContainerPlan, ProcessRuntime, type RunningContainer } from './plain-processes.ts';

interface Service {
  readonly environment?: Readonly<Record<string, string | number>>;
  readonly volumes?: readonly string[];
  readonly entrypoint?: readonly string[];
}

const readyMsMax = 120_000;
const nodeNames = ['ottla-1', 'ottla-2', 'ottla-3'] as const;

test('the secure Compose cluster requires TLS and logins, and its admin can be recovered', async ({ folder }) => {
  const runtime = new ProcessRuntime(folder, 2 + Math.floor(Math.random() * 250));
  try {
    await initialize(folder);
    const nodes: RunningContainer[] = [];
    for (const name of nodeNames) nodes.push(await runtime.start(planOf(folder, name)));
    await Promise.all(nodes.map(ready));
    const [first, , third] = nodes as [RunningContainer, RunningContainer, RunningContainer];
    // As `docker compose cp` does it.
    const directory = join(folder, 'copied');
    cpSync(join(folder, 'security'), directory, { recursive: true });
    const outside = (...parameters: readonly string[]): Promise<Finished> =>
      runToEnd(
        [process.execPath, '--import', `${root}test-e2e/deploy/compose/resolve-names.mjs`, program, ...parameters],
        {
          env: { E2E_HOSTS_FILE: join(folder, 'hosts.json'), OTTLA_BOOTSTRAP_SERVER: 'ottla-2:9093' },
        },
      );
    const inside = (...parameters: readonly string[]): Promise<Finished> =>
      first.ottla(...parameters, '--bootstrap-server', 'ottla-1:9093');
    const metrics = { address: first.address, serverName: 'ottla-1' };
    await checkSecured({ directory, inside, outside, metrics });

    console.log('  admin gets a new password, is deleted, and is created again');
    await third.stop();
    const open = { OTTLA_SECURITY_ALLOW_PLAINTEXT: 'true', OTTLA_SUPER_USERS: 'User:admin;User:ANONYMOUS' };
    await ready(await runtime.start(planOf(folder, 'ottla-3', open)));
    await checkRecovery(directory, outside);
  } finally {
    await runtime.close();
  }
});

/** Merges the two files as Compose does, for the fields that are used here. */
function serviceOf(name: string): Required<Service> {
  const parts = ['compose.yaml', 'compose.secure.yaml'].map(
    (file): Service => parse(readFileSync(`${root}deploy/${file}`, 'utf8'), { merge: true }).services[name] ?? {},
  );
  return {
    environment: Object.assign({}, ...parts.map(({ environment }) => environment)),
    volumes: parts.flatMap(({ volumes = [] }) => volumes),
    entrypoint: parts.flatMap(({ entrypoint = [] }) => entrypoint),
  };
}

function planOf(folder: string, name: string, more: Readonly<Record<string, string>> = {}): ContainerPlan {
  const { environment, volumes } = serviceOf(name);
  const mounts = volumes
    .filter((volume) => !volume.startsWith('.'))
    .map((volume) => {
      const [source = '', path = ''] = volume.split(':');
      mkdirSync(join(folder, source), { recursive: true });
      return { folder: join(folder, source), path };
    });
  const variables = Object.entries({ ...environment, ...more }).map(([variable, value]) => [variable, String(value)]);
  return { name, mounts, environment: Object.fromEntries(variables) };
}

/** Runs the service `security` twice, as two starts do. */
async function initialize(folder: string): Promise<void> {
  const { mounts } = planOf(folder, 'security');
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'ottla'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`, { mode: 0o755 });
  const command = serviceOf('security').entrypoint.map((part) =>
    mounts.reduce((text, mount) => text.replaceAll(mount.path, mount.folder), part),
  );
  const cwd = mounts.find(({ path }) => path === '/var/lib/ottla')!.folder;
  for (const start of ['first', 'second'])
    expectOutput(
      `the ${start} start of security`,
      await runToEnd(command, { cwd, env: { PATH: `${bin}:${process.env['PATH']}` } }),
      0,
    );
  for (const name of [...nodeNames, 'prometheus'])
    for (const mount of planOf(folder, name).mounts) {
      const keys = readdirSync(mount.folder, { recursive: true }).filter((file) => String(file).endsWith('ca.key'));
      expect.soft(keys, `the key of the CA in ${mount.path} of ${name}`).toEqual([]);
    }
}

/** As the health check of the image. */
async function ready(node: RunningContainer): Promise<void> {
  const isReady = (): Promise<boolean> =>
    fetch(`http://${node.address}:9095/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until(`${node.address} is ready`, isReady, readyMsMax).catch(async (error: unknown) => {
    throw new Error(`${String(error)}\n${node.output()}`);
  });
}

/** Only `ottla-3` takes plain text. The new passwords must work on another node. */
async function checkRecovery(
  directory: string,
  ottla: (...parameters: readonly string[]) => Promise<Finished>,
): Promise<void> {
  const file = join(directory, 'admin.password');
  const recover = async (command: 'password' | 'create'): Promise<void> => {
    writeFileSync(file, `set by ${command}\n`);
    const list = (): Promise<Finished> => ottla('user', 'list', '--profile', directory);
    const plain = ['--new-password-file', file, '--bootstrap-server', 'ottla-3:9093'];
    expectOutput(`a login before user ${command}`, await list(), 1, /wrong user name or password/);
    expectOutput(`user ${command}`, await ottla('user', command, 'admin', ...plain), 0, /admin/);
    expectOutput(`a login after user ${command}`, await list(), 0, /admin/);
  };
  await recover('password');
  expectOutput('user delete', await ottla('user', 'delete', 'admin', '--profile', directory), 0, /admin/);
  await recover('create');
}
