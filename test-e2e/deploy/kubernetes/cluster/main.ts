/**
 * `npm run with-kubernetes -- COMMAND…` runs a command with a Kubernetes cluster that has the images of the suites. By default, that is a new
 * cluster in namespaces of this machine. `OTTLA_E2E_KUBECONFIG` can name a cluster of kind instead.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runToEnd } from '../../../support/processes.ts';
import { findVersion, releases } from '../../../support/programs/earlier-version.ts';
import { docker, findImage } from '../../../support/programs/images.ts';
import { findMinio } from '../../../support/programs/minio.ts';
import { buildReleasedImage } from '../../../support/programs/released-image.ts';
import type { Found } from '../../../support/requirements.ts';
import { Kubectl } from '../kubectl.ts';
import { findControlPlane, findHelm, findMachinePrograms } from '../programs.ts';

const command = process.argv.slice(2);
if (command.length === 0) throw new Error('Name a command, as in: npm run with-kubernetes -- npm run e2e -- helm-pods');

/** Another run may use the same Docker engine. */
const repository = `localhost/ottla-${randomBytes(4).toString('hex')}`;
const images: string[] = [];
let running: ChildProcess | undefined;
let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    isInterrupted = true;
    running?.kill(running.spawnfile === 'unshare' ? 'SIGKILL' : 'SIGTERM');
  });

const given = process.env['OTTLA_E2E_KUBECONFIG'];
// Nothing can be installed from inside the namespaces.
const path = [must(await findControlPlane()), must(await findHelm())];
await findMinio();
try {
  await tagImages();
  process.exitCode = given === undefined ? await withOwnCluster() : await withKind(given);
} finally {
  await runToEnd(['docker', 'rmi', ...images]);
}

/** The same image twice, for a rolling update, and the last release unless the clone is shallow. */
async function tagImages(): Promise<void> {
  const image = must(await findImage());
  for (const tag of ['1', '2']) await docker('tag', image, named(tag));
  if ('found' in (await findVersion(releases.at(-1)!.commit))) await buildReleasedImage(image, named('released'));
}

async function withOwnCluster(): Promise<number> {
  path.push(must(await findMachinePrograms()));
  // The first process of each pod only holds its namespaces.
  const pauseImage = named('pause');
  const input = `FROM ${repository}:1\nENTRYPOINT ["sleep", "infinity"]`;
  const built = await runToEnd(['docker', 'build', '--tag', pauseImage, '-'], { input });
  if (built.code !== 0) throw new Error(`the image ${pauseImage} could not be built: ${built.stderr}`);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-machines-'));
  try {
    await docker('save', '--output', join(folder, 'images.tar'), ...images);
    const namespaces = ['--net', '--mount', '--pid', '--uts', '--ipc', '--mount-proc', '--kill-child'];
    const network = [process.execPath, ...process.execArgv, fileURLToPath(new URL('network.ts', import.meta.url))];
    return await run(['unshare', ...namespaces, ...network, folder, pauseImage, ...command]);
  } finally {
    await removeCluster(folder);
  }
}

/** The mounts have gone with their namespaces. A control group can be removed only when its last process has exited. */
async function removeCluster(folder: string): Promise<void> {
  const script = `for group in $(cat "$0"/machine-*/cgroups 2>/dev/null); do
      for _ in $(seq 300); do find "$group" -depth -type d -delete 2>/dev/null && break; sleep 0.2; done
    done
    rm -rf --one-file-system "$0"`;
  const { code, stderr } = await runToEnd(['sh', '-c', script, folder]);
  if (code !== 0) console.error(`${folder} could not be removed: ${stderr}`);
}

async function withKind(kubeconfig: string): Promise<number> {
  const context = await new Kubectl(path[0]!, kubeconfig).mustKubectl('config', 'current-context');
  const name = /^kind-(.+)/.exec(context)?.[1];
  if (name === undefined)
    throw new Error(
      `The context in ${kubeconfig} is not one of kind, so the images cannot be loaded. Unset OTTLA_E2E_KUBECONFIG.`,
    );
  const loaded = await run(['kind', 'load', 'docker-image', '--name', name, ...images]);
  return loaded === 0 ? run(command) : loaded;
}

async function run([program = '', ...parameters]: readonly string[]): Promise<number> {
  if (isInterrupted) return 1;
  const folders = [...path, process.env['PATH']].filter((folder) => folder !== '');
  const env = { ...process.env, PATH: folders.join(':'), OTTLA_E2E_POD_IMAGE: repository };
  running = spawn(program, parameters, { env, stdio: 'inherit' });
  const [code] = (await once(running, 'exit')) as [number | null];
  return code ?? 1;
}

function named(tag: string): string {
  images.push(`${repository}:${tag}`);
  return `${repository}:${tag}`;
}

function must<Value>(result: Found<Value>): Value {
  if ('missing' in result) throw new Error(`Kubernetes cannot run here: ${result.missing}`);
  return result.found;
}
