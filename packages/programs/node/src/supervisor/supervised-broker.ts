/** The process of one broker under a supervisor. It is a usual node, whose probes, metrics and HTTP requests come over a link. */
import { Worker } from 'node:worker_threads';
import { isError, messageOf, ottlaVersion, settingValue } from '@ottla/base';
import { createPinoLogger, killWithParent, releaseFreeMemoryWhenIdle } from '@ottla/platform-node';
import { isBatch, Link } from '../http/link.ts';
import { startNodeWith } from '../launch/start-node.ts';
import type { AssembledNode } from '../node/assemble.ts';
import type { NodeStatus } from '../node/node-status.ts';
import { invalidSettings, NodeError } from '../node-error.ts';
import { environmentWarnings } from '../settings/environment-warnings.ts';
import { type NodeSettings, nodeSettings } from '../settings/node-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { parentCheckMs } from './limits.ts';
import type { BrokerFunctions, BrokerOrder, SupervisorFunctions } from './link-functions.ts';
import { resizeSteps } from './resize-steps.ts';

type Prepare = (settings: NodeSettings) => void;

/** Resolves with the exit code. `version` is that of the supervisor, and `prepare` runs before the node starts. */
export async function runSupervisedBroker(version: string, prepare: Prepare): Promise<number> {
  if (process.send === undefined) throw invalidSettings('this process has no supervisor');
  if (version !== ottlaVersion)
    throw new NodeError('io', `version ${ottlaVersion} was installed while the supervisor ran; restart the supervisor`);
  // Terminals and service managers signal all processes at once. The first broker may be the only voter, and must stop last.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  if (!process.connected) return 1;
  // On Windows, the command has let go of the channel.
  process.channel?.ref();
  const link = new Link<SupervisorFunctions>((batch, sent) => void process.send?.(batch, sent));
  process.on('message', (message) => {
    if (isBatch(message)) link.receive(message);
  });
  const stopRequested = new Promise<void>((stop) => link.serve<Pick<BrokerFunctions, 'stop'>>({ stop }));
  try {
    const order = await link.ask('order');
    if (order !== undefined) await run(link, order, prepare, stopRequested);
    return 0;
  } catch (error) {
    const code = error instanceof NodeError ? error.code : 'io';
    if (code === 'stopped') return 0;
    await link.ask('failed', code, messageOf(error));
    return 1;
  } finally {
    process.channel?.unref();
  }
}

async function run(
  link: Link<SupervisorFunctions>,
  { source, httpPort, hostSecret }: BrokerOrder,
  prepare: Prepare,
  stopRequested: Promise<void>,
): Promise<void> {
  const settings = resolveNodeSettings([source]);
  process.title = `ottla-broker-${settings.nodeId}`;
  endWithSupervisor(settings);
  prepare(settings);
  if (settingValue(settings.resolved, nodeSettings.nativeCalls)) releaseFreeMemoryWhenIdle();
  const logger = createPinoLogger({ level: settings.logLevel, destination: 'stderr' });
  const node = await startNodeWith(settings, {
    memory: false,
    ignoredVariables: environmentWarnings(process.env),
    logger: logger.child({ fromBroker: settings.nodeId }),
    stopRequested,
    hostSecret,
    supervisor: { httpPort, attach: (status: NodeStatus) => link.serve(functionsOf(status, settings, link)) },
  });
  link.tell('started', node.ports);
  const reason = await Promise.race([stopRequested, node.failed]);
  if (!isError(reason)) return node.stop();
  // The reason for the stop is more important than an error while closing.
  await node.stop().catch(() => undefined);
  throw reason;
}

/** An event loop that hangs never gets `disconnect`, and the process would keep its ports and the lock of its directory. */
function endWithSupervisor({ resolved }: NodeSettings): void {
  if (settingValue(resolved, nodeSettings.nativeCalls) && killWithParent()) return;
  const check = `if (process.ppid !== ${process.ppid}) process.kill(process.pid, 'SIGKILL')`;
  new Worker(`setInterval(() => { ${check} }, ${parentCheckMs})`, { eval: true, execArgv: [], env: {} }).unref();
}

function functionsOf(
  status: NodeStatus,
  settings: NodeSettings,
  link: Link<SupervisorFunctions>,
): Omit<BrokerFunctions, 'stop'> {
  const started = <Part>(part: Part | undefined): Part => {
    if (part === undefined) throw new Error(status.notReadyBecause());
    return part;
  };
  return {
    ...resizeSteps((): AssembledNode => started(status.node), settings),
    servesApi: () => 'handle' in status.api(),
    readiness: (kind) => status[kind](),
    scrape: () => status.scrape(),
    openRequest: (id, client) => status.httpApi?.openRequest(id, { client, read: () => link.ask('readRequest', id) }),
    respond: (request) => started(status.httpApi).respond(request),
    readResponse: (id) => started(status.httpApi).readResponse(id),
    endRequest: (id) => status.httpApi?.endRequest(id),
  };
}
