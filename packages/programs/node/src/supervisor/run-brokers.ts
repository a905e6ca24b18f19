/** The two programs behind `ottla start`: what a user starts, and what a supervisor starts. One broker loads no supervisor. */
import { existsSync } from 'node:fs';
import { joinedSettings, withResolvedHost } from '../launch/joined-settings.ts';
import { brokersFolderOf } from '../node/further-brokers.ts';
import { NodeError } from '../node-error.ts';
import { whenHostMoves } from '../process/own-host-watch.ts';
import { loggerOf, type OnReady, type RunOptions } from '../process/process-io.ts';
import { runNode } from '../process/run-node.ts';
import { hostSettings, wantedBrokers } from '../settings/host-settings.ts';
import type { NodeSettings, RoutedHost } from '../settings/node-settings.ts';

/** Like `runNode`, with the setting `brokers`. */
export async function runBrokers(given: NodeSettings, options: RunOptions): Promise<number> {
  // A forgotten flag must not begin to move all records. The node then refuses a directory with further brokers.
  const isGiven = given.resolved.values.get(hostSettings.brokers.name)?.source !== undefined;
  const hasSeveralBrokers =
    isGiven && (wantedBrokers(given.resolved) !== 1 || existsSync(brokersFolderOf(given.dataDir)));
  const run = hasSeveralBrokers ? (await import('./run-host.ts')).runHost : runNode;
  const named = await withResolvedHost(given);
  if (named.host !== given.host)
    loggerOf(given, options).info('host.all_addresses', {
      message: `${given.host} is a loopback address in /etc/hosts, so the node listens on all addresses; to keep it local, use --host 127.0.0.1`,
    });
  const complete = (): Promise<NodeSettings> => joinedSettings(named, { hasDirectory: true, hasSeveralBrokers });
  for (;;) {
    const result = await runUntilMoved(run, complete, options);
    if (result !== 'moved') return result;
  }
}

/** Resolves with the exit code, or with `moved` if the node has stopped in order to start again with another address. */
async function runUntilMoved(
  run: (settings: NodeSettings, options: RunOptions) => Promise<number>,
  complete: () => Promise<NodeSettings>,
  options: RunOptions,
): Promise<number | 'moved'> {
  const settings = await complete();
  const current = settings.routedHost;
  if (current === undefined) return run(settings, options).catch(exitCodeIfStopped);
  let isReady = false;
  let hasMoved = false as boolean;
  const ending = new AbortController();
  const findAgain = async (): Promise<RoutedHost | undefined> => (await complete().catch(() => undefined))?.routedHost;
  const moved = whenHostMoves({ current, findAgain, isReady: () => isReady, signal: ending.signal }).then((to) => {
    hasMoved = true;
    loggerOf(settings, options).warn('host.moved', { from: current.address, to, message: 'the node starts again' });
  });
  const onReady: OnReady = (node) => {
    isReady = true;
    options.onReady?.(node);
  };
  try {
    const code = await run(settings, { ...options, onReady, stopRequested: moved }).catch(exitCodeIfStopped);
    return hasMoved ? 'moved' : code;
  } finally {
    ending.abort();
  }
}

/** A stop that was asked for during the start is no failure. */
function exitCodeIfStopped(error: unknown): number {
  if (error instanceof NodeError && error.code === 'stopped') return 0;
  throw error;
}

/** Runs the broker that the parent process orders. `prepare` gets its settings before it starts. */
export async function runSupervised(version: string, prepare: (settings: NodeSettings) => void): Promise<number> {
  return (await import('./supervised-broker.ts')).runSupervisedBroker(version, prepare);
}
