/** The two programs behind `ottla start`: what a user starts, and what a supervisor starts. One broker loads no supervisor. */
import { existsSync } from 'node:fs';
import { joinedSettings } from './joined-settings.ts';
import { brokersFolderOf } from './node/further-brokers.ts';
import type { StartOutput } from './process-io.ts';
import { runNode } from './run-node.ts';
import { hostSettings, wantedBrokers } from './settings/host-settings.ts';
import type { NodeSettings } from './settings/node-settings.ts';

/** Like `runNode`, with the setting `brokers`. `program` is the file of the command `ottla`. */
export async function runBrokers(
  given: NodeSettings,
  options: StartOutput & { readonly program: string },
): Promise<number> {
  // A forgotten flag must not begin to move all records. The node then refuses a directory with further brokers.
  const isGiven = given.resolved.values.get(hostSettings.brokers.name)?.source !== undefined;
  const hasSeveralBrokers =
    isGiven && (wantedBrokers(given.resolved) !== 1 || existsSync(brokersFolderOf(given.dataDir)));
  const settings = await joinedSettings(given, { hasDirectory: true, hasSeveralBrokers });
  if (!hasSeveralBrokers) return runNode(settings, options);
  return (await import('./supervisor/run-host.ts')).runHost(settings, options);
}

/** Runs the broker that the parent process orders. `prepare` gets its settings before it starts. */
export async function runSupervised(version: string, prepare: (settings: NodeSettings) => void): Promise<number> {
  return (await import('./supervisor/supervised-broker.ts')).runSupervisedBroker(version, prepare);
}
