/** The option `security` of `startNode` and `startCluster`. */
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { SettingSource } from '@ottla/base';
import { invalidSettings } from '../node-error.ts';
import { isWildcard } from '../settings/client-listeners.ts';
import { fileSource } from '../settings/sources.ts';
import { initSecurity, issueCertificates } from './security-directory.ts';

/** What clients need to connect to a node or cluster that was started with the `security` option. */
export interface TestSecurity {
  /**
   * The directory with the files that `ottla security init` would write: `<dataDir>-security`, or a temporary directory
   * that `stop` removes.
   */
  readonly directory: string;
  /** The certificate of the CA, in PEM. */
  readonly ca: string;
  /** The super user. */
  readonly username: string;
  readonly password: string;
  /** For the SDK's clients: `new Admin({ bootstrapServers, ...security.clientOptions })`. */
  readonly clientOptions: {
    readonly tls: { readonly ca: string };
    readonly sasl: { readonly username: string; readonly password: string };
  };
}

interface Stoppable {
  stop(): Promise<void>;
}

/** Writes the files, and starts with their settings. They stay beside a data directory, because that keeps the password of `admin`. */
export async function withTestSecurity<Started extends Stoppable>(
  options: { readonly dataDir?: string; readonly host?: string; readonly nodeIds: readonly number[] },
  start: (defaults: readonly SettingSource[]) => Promise<Started>,
): Promise<Started> {
  const { dataDir, host, nodeIds } = options;
  const directory =
    dataDir === undefined ? await mkdtemp(join(tmpdir(), 'ottla-security-')) : `${resolve(dataDir)}-security`;
  const remove = (): Promise<void> =>
    dataDir === undefined ? rm(directory, { recursive: true, force: true }) : Promise.resolve();
  try {
    const settingsPath = join(directory, 'node.yaml');
    const hosts = host === undefined || isWildcard(host) ? [] : [host];
    await (existsSync(settingsPath) ? issueCertificates : initSecurity)(directory, {
      nodes: new Map(nodeIds.map((id) => [id, hosts])),
    });
    const source = await fileSource(settingsPath, await readFile(settingsPath));
    if ('sentence' in source) throw invalidSettings(source.sentence);
    const security = await securityIn(directory);
    const started = await start([source]);
    const stopStarted = started.stop.bind(started);
    const stop = (): Promise<void> => stopStarted().finally(remove);
    return Object.assign(started, { security, stop, [Symbol.asyncDispose]: stop });
  } catch (error) {
    await remove();
    throw error;
  }
}

async function securityIn(directory: string): Promise<TestSecurity> {
  const ca = await readFile(join(directory, 'ca.pem'), 'utf8');
  const sasl = { username: 'admin', password: (await readFile(join(directory, 'admin.password'), 'utf8')).trim() };
  return { directory, ca, ...sasl, clientOptions: { tls: { ca }, sasl } };
}
