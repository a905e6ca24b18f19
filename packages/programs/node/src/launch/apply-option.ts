/** The option `apply` of `startNode` and `startCluster`. Its code and the SDKs are loaded only if it is given. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { StartedCluster } from '@ottla/apply';
import { messageOf, socketsIn } from '@ottla/base';
import type { StartClusterOptions } from '../cluster/cluster-options.ts';
import { invalidSettings } from '../node-error.ts';
import type { TestSecurity } from '../security/test-security.ts';
import { httpAddressOf } from './own-clients.ts';

type ApplyOptions = Pick<StartClusterOptions, 'apply' | 'dataDir' | 'clock' | 'logger'>;

/** A `Node` or a `Cluster`. */
interface Running {
  readonly security?: TestSecurity;
  readonly clientPlatform?: StartedCluster['clientOptions']['platform'];
  readonly clock?: { settle<Result>(work: Promise<Result>): Promise<Result> };
  stop(): Promise<void>;
}

interface Broker {
  readonly nodeId: number;
  readonly host: string;
  readonly grpcBootstrap: string;
  readonly ports: { readonly http: number };
}

/** Reads the file before the start, and applies it afterwards. After a failure, no node is left running. */
export async function startAndApply<Started extends Running>(
  options: ApplyOptions,
  start: () => Promise<Started>,
  brokersOf: (started: Started) => readonly Broker[],
): Promise<Started> {
  if (options.apply === undefined) return start();
  const { applyAtStart, readClusterFile } = await import('@ottla/apply');
  const file = await readClusterFile(pathOf(options.apply)).catch(refuse);
  const started = await start();
  const fail = async (cause: unknown): Promise<never> => {
    await started.stop();
    return refuse(cause);
  };
  const { security, clientPlatform: platform, clock } = started;
  const brokers = brokersOf(started);
  const first = brokers[0] ?? (await fail('the option apply needs a broker'));
  const applying = applyAtStart(file, {
    brokers: new Map(brokers.map(({ nodeId, grpcBootstrap }) => [nodeId, grpcBootstrap])),
    registryAddress: options.clock === 'virtual' ? undefined : registryOf(first, options),
    clientOptions: { ...security?.clientOptions, ...(platform && { platform }) },
  });
  for (const reason of await (clock?.settle(applying) ?? applying).catch(fail)) {
    if (options.logger === undefined) process.emitWarning(`${file.path}: ${reason}`);
    else options.logger.warn('apply.adapted', { file: file.path, reason });
  }
  return started;
}

/** A closed port is not among the keys of `ports`. */
function registryOf({ host, ports }: Broker, { dataDir = '' }: ApplyOptions): string {
  return Object.keys(ports).includes('http') ? httpAddressOf({ host, ports }) : socketsIn(resolve(dataDir)).httpUrl;
}

function refuse(cause: unknown): never {
  throw invalidSettings(messageOf(cause), { cause });
}

function pathOf(file: unknown): string {
  const text = String(file);
  if (text.startsWith('file:')) return fileURLToPath(text);
  if (typeof file === 'string' && /^.+$/.test(file)) return file;
  throw invalidSettings('apply must be the path of a YAML or JSON file, or a file: URL');
}
