/** Containers that are removed after their case. */
import { expect, onTestFinished } from 'vitest';
import { runToEnd } from '../../support/processes.ts';
import { docker } from '../../support/programs/images.ts';

/** The variables of a node in a file for Apache's image. */
export function kafkaVariables(id: number, voters: string): string[] {
  return [
    `NODE_ID=${id}`,
    'PROCESS_ROLES=broker,controller',
    'LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093',
    `CONTROLLER_QUORUM_VOTERS=${voters}`,
  ].map((variable) => `--env=KAFKA_${variable}`);
}

export async function startContainer(...parameters: readonly string[]): Promise<string> {
  const container = await docker('run', '--detach', '--pull=never', ...parameters);
  onTestFinished(async () => {
    await docker('rm', '--force', '--volumes', container);
  });
  return container;
}

export async function untilHealthy(container: string): Promise<void> {
  const state = async (): Promise<string> =>
    `${await docker('inspect', '--format={{.State.Health.Status}}', container)} ${await logsOf(container)}`;
  await expect.poll(state).toMatch(/^healthy/);
}

export async function logsOf(container: string): Promise<string> {
  const { stdout, stderr } = await runToEnd(['docker', 'logs', container]);
  return stdout + stderr;
}
