/** Opens the PEM files of all ports of a node. Ports with the same settings share one `TlsFiles`. */
import type { X509Certificate } from 'node:crypto';
import { type Logger, type StringSetting, settingValue, systemCodeOf } from '@ottla/base';
import { type LoadedTls, PemError, type PemFile, TlsFiles } from '@ottla/platform-node';
import { invalidSettings } from '../node-error.ts';
import { namesPeers } from '../settings/joining.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { expectsPeers } from '../settings/peer-port.ts';
import { clientTlsPorts, type FileSettings, peerFileSettings } from '../settings/port-certificates.ts';
import { nodeIdMark, tlsSettings } from '../settings/tls-settings.ts';
import { unfitForPeers, untrustedByPeers } from './peer-fitness.ts';
import type { NodeNames } from './peer-identity.ts';

export class PortFiles {
  readonly #settings: NodeSettings;
  readonly #logger: Logger;
  /** By the names of all their settings. */
  readonly #open = new Map<string, { readonly setting: string; readonly files: TlsFiles }>();

  /** Reads the files. Throws a `NodeError` (`invalidSettings`). */
  constructor(settings: NodeSettings, nodeNames: NodeNames, logger: Logger) {
    this.#settings = settings;
    this.#logger = logger;
    try {
      if (settings.security.peer === 'SSL') this.#openForPeers(nodeNames);
      for (const { files } of clientTlsPorts(settings)) this.of(files);
    } catch (error) {
      this.close();
      if (!(error instanceof PemError)) throw error;
      const { nodeId = 1 } = settings;
      const { path = '' } = Object(error.cause) as { path?: string };
      const isMissing = systemCodeOf(error.cause) === 'ENOENT' && path.endsWith(`node-${nodeId}.pem`);
      const advice = isMissing ? `; \`ottla security issue DIR --node ${nodeId}\` writes it` : '';
      throw invalidSettings(error.message + advice, { cause: error });
    }
  }

  of(own: FileSettings): TlsFiles {
    return this.#open.get(keyOf(own))?.files ?? this.#add(own, () => undefined);
  }

  /** The files in use, by the setting of their certificate. */
  current(): ReadonlyMap<string, LoadedTls> {
    return new Map([...this.#open.values()].map(({ setting, files }) => [setting, files.current]));
  }

  /** Why changed files are not in use. Ports that share a broken file have the same problem, which is listed once. */
  reloadProblems(): readonly string[] {
    return [...new Set([...this.#open.values()].flatMap(({ files }) => files.reloadProblem ?? []))];
  }

  close(): void {
    for (const { files } of this.#open.values()) files.close();
  }

  /** A single node serves its clients with a certificate that no node would accept, so it gets only a warning. */
  #openForPeers(nodeNames: NodeNames): void {
    const settings = this.#settings;
    const { current } = this.#add(peerFileSettings, (certificate) =>
      namesPeers(settings) ? unfitForPeers(certificate, nodeNames, settings.nodeId) : undefined,
    );
    if (!expectsPeers(settings)) return;
    const problem = unfitForPeers(current.certificate, nodeNames, settings.nodeId) ?? untrustedByPeers(current);
    if (problem !== undefined)
      this.#logger.warn('tls.unfit_for_peers', {
        message: `the certificate in ${tlsSettings.keystore.name} ${problem}`,
      });
  }

  #add(own: FileSettings, problemWith: (certificate: X509Certificate) => string | undefined): TlsFiles {
    const { resolved, nodeId = 1 } = this.#settings;
    const fileOf = (setting: StringSetting): PemFile => ({
      setting: setting.name,
      path: settingValue(resolved, setting).replaceAll(nodeIdMark, String(nodeId)),
    });
    const optional = (file: PemFile): PemFile | undefined => (file.path === '' ? undefined : file);
    const password = settingValue(resolved, own.keyPassword);
    const files = new TlsFiles({
      certificate: fileOf(own.keystore),
      key: optional(fileOf(own.key)),
      keySetting: own.key.name,
      authorities: optional(fileOf(own.truststore)),
      passphrase: password === '' ? undefined : password,
      versions: settingValue(resolved, tlsSettings.versions),
      problemWith,
      logger: this.#logger,
    });
    this.#open.set(keyOf(own), { setting: own.keystore.name, files });
    return files;
  }
}

function keyOf({ keystore, key, keyPassword, truststore }: FileSettings): string {
  return [keystore, key, keyPassword, truststore].map(({ name }) => name).join();
}
