/** Finds the Docker engine of this machine, and builds the image. */
import { getContainerRuntimeClient } from 'testcontainers';
import { hasProgram, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

/** The base image that deploy/docker/offline.sh makes where no image registry can be reached. */
export const offlineBase = 'ottla-base';
const built = 'ottla-e2e';
const buildMsMax = 1_800_000;

/** The image, or why there can be no containers. */
export async function findImage(): Promise<Found<string>> {
  // The container that removes others after a crash comes from a registry.
  process.env['TESTCONTAINERS_RYUK_DISABLED'] ??= 'true';
  if (!hasProgram('docker')) return { missing: 'the command docker is not installed' };
  const engine = await getContainerRuntimeClient().catch(() => undefined);
  if (engine === undefined) return { missing: 'no Docker engine runs on this machine' };
  const given = process.env['OTTLA_E2E_IMAGE'];
  return given === undefined ? buildImage(built) : { found: given };
}

async function buildImage(name: string): Promise<Found<string>> {
  const isOffline = (await runToEnd(['docker', 'image', 'inspect', offlineBase])).code === 0;
  const base = isOffline ? ['--network', 'host', '--build-arg', `BASE_IMAGE=${offlineBase}`] : [];
  const command = ['docker', 'build', ...base, '-f', 'deploy/docker/Dockerfile', '-t', name, '.'];
  const { code, stdout, stderr } = await runToEnd(command, { timeoutMs: buildMsMax });
  if (code === 0) return { found: name };
  return { missing: `the image could not be built: ${(stdout + stderr).trim().slice(-500)}` };
}

/** Runs `docker …`, which must succeed. Returns its output. */
export async function docker(...parameters: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runToEnd(['docker', ...parameters]);
  if (code !== 0) throw new Error(`docker ${parameters.slice(0, 2).join(' ')} ended with ${code}: ${stderr}${stdout}`);
  return stdout.trim();
}
