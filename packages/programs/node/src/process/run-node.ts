/**
 * Runs a node until the process gets a signal: the implementation of `ottla start`. It handles signals and standard
 * output.
 */

import { isError, messageOf, printable, settingValue } from '@ottla/base';
import { releaseFreeMemoryWhenIdle } from '@ottla/platform-node';
import { type Node, type PlatformChoice, startNodeWith } from '../launch/start-node.ts';
import { RestartNeeded } from '../node/restart-needed.ts';
import { NodeError } from '../node-error.ts';
import { environmentWarnings } from '../settings/environment-warnings.ts';
import { type NodeSettings, nodeSettings } from '../settings/node-settings.ts';
import { announce, loggerOf, type StartOutput, whenStopIsRequested } from './process-io.ts';

/** Starts a node, prints its addresses, and resolves with the exit code when the node has stopped. */
export async function runNode(settings: NodeSettings, output: StartOutput): Promise<number> {
  const logger = loggerOf(settings, output);
  // Listen for signals from the beginning: a process that sees the node become ready may stop it at once, and the stop
  // must be clean.
  const signal = whenStopIsRequested(output);
  const ignoredVariables = environmentWarnings(process.env);
  if (settingValue(settings.resolved, nodeSettings.nativeCalls)) releaseFreeMemoryWhenIdle();
  for (;;) {
    const node = await startUnlessStopped(settings, { memory: false, ignoredVariables, logger, stopRequested: signal });
    if (node === undefined) return 0;
    announce(node, settings, output);
    const reason = await Promise.race([signal, node.failed]);
    if (!(reason instanceof RestartNeeded)) return await stopFor(reason, node);
    await node.stop();
  }
}

/** Resolves with the exit code. */
async function stopFor(reason: unknown, node: Node): Promise<number> {
  if (isError(reason)) {
    process.stderr.write(`ottla: the node has to stop: ${printable(reason.message)}\n`);
    await node.stop().catch(() => undefined);
    return 1;
  }
  try {
    await node.stop();
    return 0;
  } catch (error) {
    process.stderr.write(
      `ottla: the node did not stop cleanly: ${printable(messageOf(error))}; acknowledged records are safe\n`,
    );
    return 1;
  }
}

/** Undefined if a signal stopped the node before it had started. */
async function startUnlessStopped(settings: NodeSettings, choice: PlatformChoice): Promise<Node | undefined> {
  try {
    return await startNodeWith(settings, choice);
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== 'stopped') throw error;
    choice.logger.info('node.stopped', { reason: error.message });
    return undefined;
  }
}
