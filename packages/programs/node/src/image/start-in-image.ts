/** What `ottla start` does only in the image: it reads its container, and tells the image's scripts where the node listens. */
import { setDefaultResultOrder } from 'node:dns';
import { accessSync, constants, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { fileSystemError, hostAndPort, messageOf, type SettingSource } from '@ottla/base';
import { NodeError } from '../node-error.ts';
import type { OnReady } from '../process/process-io.ts';
import { isWildcard } from '../settings/client-listeners.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { imageDirectory, keptVolumeAdvice } from './kafka-volume.ts';
import { markerName, markerText, planStart } from './plan-start.ts';
import { isHiddenUntilHealthy, swarmFile } from './swarm.ts';

interface ImageStart {
  readonly settings: NodeSettings;
  readonly onReady: OnReady;
  /** Called with the error of a failed start, before it is reported. */
  readonly onFailure: (error: unknown) => void;
}

/** Like `resolveNodeSettings`, with the variables and volumes of Kafka's images. It removes those variables from the process. */
export function resolveImageSettings(
  sources: readonly SettingSource[],
  sourceProblems: readonly string[],
  warn: (sentence: string) => void,
): ImageStart {
  const mounts = (read('/proc/self/mountinfo') ?? '').split('\n').flatMap((line) => line.split(' ')[4] ?? []);
  const plan = planStart({ environment: process.env, hostName: hostname(), mounts, read }, sources);
  // Print the warnings first, because they may explain why the settings are refused.
  for (const warning of plan.warnings) warn(warning);
  const settings = resolveNodeSettings(plan.sources, [...sourceProblems, ...plan.problems]);
  for (const warning of addressRemarks(settings)) warn(warning);
  // The node and its further brokers would warn of each one.
  if (plan.mode !== 'own')
    for (const name of Object.keys(process.env))
      if (name.startsWith('KAFKA_')) Reflect.deleteProperty(process.env, name);
  mustBeWritable(settings.dataDir);
  if (plan.mode === 'kafka') {
    mark(settings.dataDir);
    // A listener with a host name gets its first address. Java chooses that of IPv4, and so do its clients.
    setDefaultResultOrder('ipv4first');
  }
  if (settings.initialVoters.size > 0) void adaptToSwarm(settings, warn);
  const hasNode = (): boolean => existsSync(`${settings.dataDir}/node.json`);
  const isNew = !hasNode();
  const onReady: OnReady = ({ nodeId, ports }) => {
    const portsFile = `${imageDirectory}/ports.json`;
    const isForKafka = plan.sources !== sources;
    try {
      // Variables for Kafka that are added later must apply, above all those for logins.
      if (isNew && hasNode()) mark(settings.dataDir);
      if (isForKafka || existsSync(portsFile)) writeFileSync(portsFile, `${JSON.stringify(ports)}\n`);
    } catch (error) {
      warn(`the health check of the image may not find a moved HTTP port: ${messageOf(error)}`);
    }
    if (!isForKafka) return;
    // Each module of Testcontainers waits for one of these lines.
    process.stdout.write(
      `For tools that wait for Kafka's log: [KafkaServer id=${nodeId}] started; Kafka Server started; Transitioning from RECOVERY to RUNNING\n`,
    );
  };
  const onFailure = (error: unknown): void => {
    const isConflict = error instanceof NodeError && ['refusedByFounder', 'foreignDirectory'].includes(error.code);
    if (isConflict && plan.mode === 'kafka' && settings.dataDir === imageDirectory)
      warn(`if you have changed the nodes in a compose file, its settings may be right. ${keptVolumeAdvice}`);
  };
  return { settings, onReady, onFailure };
}

async function adaptToSwarm({ httpPort }: NodeSettings, warn: (sentence: string) => void): Promise<void> {
  try {
    if (!(await isHiddenUntilHealthy({ read }))) return;
    writeFileSync(swarmFile, `${httpPort}\n`);
    warn(
      'Docker resolves this container only when it is healthy, as in Swarm, so the health check does not wait for a quorum',
    );
  } catch (error) {
    warn(`in Docker Swarm, turn off the health check, or the nodes cannot find each other: ${messageOf(error)}`);
  }
}

/** Tells the user where Kafka clients are sent, because a wrong advertised address is the usual fault in a container. */
function addressRemarks({ listeners, roles }: NodeSettings): string[] {
  if (!roles.includes('broker')) return [];
  const addresses = listeners.kafka
    .map(({ host, port, advertised }) => ({ host: advertised.host ?? host, port: advertised.port ?? port }))
    .filter(({ host }) => !isWildcard(host));
  const withPort = addresses.find(({ host }) => /^[^:]+:\d+$/.test(host));
  if (withPort !== undefined)
    return [`no client can reach the advertised host ${withPort.host}; move its port to OTTLA_ADVERTISED_PORT`];
  if (addresses.length > 0)
    return [`Kafka clients are sent to ${addresses.map(({ host, port }) => hostAndPort(host, port)).join(', ')}`];
  return [
    "Kafka clients are sent to this container's own address. If they reach only a published port, as with Docker Desktop, set OTTLA_ADVERTISED_HOST=localhost",
  ];
}

/** Writes the marker file. The node syncs the directory when it writes its identity, so the marker is never lost alone. */
function mark(directory: string): void {
  const path = `${directory}/${markerName}`;
  writingTo(directory, () => {
    mkdirSync(directory, { recursive: true });
    if (!existsSync(path)) writeFileSync(path, markerText, { flush: true });
  });
}

/** Each user can write to a new volume, but not to the folders that another user has created in it. */
function mustBeWritable(directory: string): void {
  for (const path of [directory, `${directory}/metadata`])
    if (existsSync(path)) writingTo(path, () => accessSync(path, constants.W_OK));
}

/** Runs `write`, and advises `chown` if it is denied. The node's own advice, to use another directory, would lead off the volume. */
function writingTo(directory: string, write: () => void): void {
  try {
    write();
  } catch (cause) {
    const user = process.getuid?.() ?? 0;
    const advice = `run \`chown -R ${user}\` on the mounted directory, or set the service's \`user:\` to its owner`;
    const isDenied = (cause as NodeJS.ErrnoException).code === 'EACCES';
    const { message } = fileSystemError('write to', directory, cause);
    throw new NodeError('dataDirectory', isDenied ? `${message}; ${advice}` : message, { cause });
  }
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw fileSystemError('read', path, error);
  }
}
