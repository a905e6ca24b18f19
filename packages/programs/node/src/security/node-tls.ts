/** TLS for all ports of a real node, and for its connections to other nodes. */
import {
  type Metrics,
  type Platform,
  type RpcNetwork,
  type SecurityProtocol,
  type StringSetting,
  settingValue,
  systemCodeOf,
  ThrottledLog,
  type TlsServer,
  usesTls,
} from '@ottla/base';
import { brokerSettings, type NodeFinding } from '@ottla/broker';
import {
  createTlsClient,
  createTlsServer,
  PemError,
  type PemFile,
  TlsFiles,
  type TlsServerOptions,
} from '@ottla/platform-node';
import { NodeError } from '../node-error.ts';
import { namesPeers } from '../settings/joining.ts';
import { parseMappingRules } from '../settings/mapping-rules.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { nodeIdMark, tlsSettings } from '../settings/tls-settings.ts';
import { certificateFindings } from './certificate-findings.ts';
import { boundToCertificate, boundToCertificates, type HostLookup, NodeNames } from './peer-identity.ts';

export interface NodeTls {
  /** Undefined for a protocol without TLS. */
  server(port: 'kafka' | 'grpc' | 'http', protocol: SecurityProtocol): TlsServer | undefined;
  /** The network whose listeners accept only the certificates of nodes. */
  forPeerPort(rpc: RpcNetwork): RpcNetwork;
  /** The network whose channels send the certificate of this node, and accept only those of nodes. */
  withPeerChannels(rpc: RpcNetwork): RpcNetwork;
  /** Until this call, only the hosts of this node and of the initial voters are known. */
  followHosts(inMetadata: HostLookup): void;
  /** The end of the current certificate, in milliseconds since the epoch. */
  validUntilMs(): number;
  /** The rows of `ottla doctor` about the current certificate. */
  findings(nodeId: number): readonly NodeFinding[];
  /** The key of the current certificate, as unencrypted PEM. */
  privateKey(): string;
  close(): void;
}

type TlsPlatform = Pick<Platform, 'logger' | 'clock'>;

/** Reads the files. Undefined if no port has TLS. Throws a `NodeError` (`invalidSettings`). */
export function openNodeTls(settings: NodeSettings, platform: TlsPlatform): NodeTls | undefined {
  const { resolved, security } = settings;
  if (!security.hasTls) return undefined;
  const { logger, clock } = platform;
  let hostOf: HostLookup = (id) => (settings.initialVoters.has(id) ? id : undefined);
  const ownHost = brokerSettings(resolved).hostId ?? settings.nodeId;
  const nodeNames = new NodeNames(settingValue(resolved, tlsSettings.peerName), (id) =>
    id === settings.nodeId ? ownHost : hostOf(id),
  );
  const files = openFiles(settings, nodeNames, platform);
  const allowsPlaintext = settingValue(resolved, tlsSettings.allowPlaintext);
  const common = { files, allowsPlaintext, logger };
  const log = new ThrottledLog(logger, clock);
  const peerServer = createTlsServer({
    ...{ ...common, port: 'peer', protocol: 'SSL', clientAuth: 'required' },
    identify: (subject, names) => {
      const refusal = nodeNames.problemWith(names);
      return refusal === undefined ? { principal: subject } : { refusal };
    },
  });
  const forPeerPort = (rpc: RpcNetwork): RpcNetwork => ({
    listen: (options, registrations) =>
      rpc.listen({ ...options, tls: peerServer }, boundToCertificates(registrations, nodeNames, log)),
    channel: (options) => rpc.channel(options),
  });
  const withPeerChannels = (rpc: RpcNetwork): RpcNetwork => ({
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (options) => {
      let names: readonly string[] | undefined;
      const tls = createTlsClient({
        ...{ load: () => files.current, trustOption: tlsSettings.truststore.name, allowsPlaintext },
        connected: (found) => {
          const problem = found && nodeNames.problemWith(found);
          if (problem === undefined) names = found;
          return problem && `the certificate of the server ${problem}`;
        },
      });
      return boundToCertificate(rpc.channel({ ...options, tls }), nodeNames, () => names);
    },
  });
  return {
    server: (port, protocol) =>
      usesTls(protocol)
        ? createTlsServer({ ...common, port, protocol, ...clientChecks(settings, port, protocol) })
        : undefined,
    forPeerPort: security.peer === 'SSL' ? forPeerPort : (rpc) => rpc,
    withPeerChannels: security.peer === 'SSL' ? withPeerChannels : (rpc) => rpc,
    followHosts: (inMetadata) => {
      hostOf = inMetadata;
    },
    validUntilMs: () => Date.parse(files.current.certificate.validTo),
    findings: (nodeId) => certificateFindings(settings, nodeId, files.current.certificate),
    privateKey: () => files.current.options.key as string,
    close: () => files.close(),
  };
}

/** The metric has no value on a node without TLS. */
export function measureCertificate(metrics: Metrics, tls: NodeTls | undefined): void {
  const help = 'When the TLS certificate of this node expires, as Unix time.';
  metrics.reading({ name: 'ottla_tls_certificate_expiry_timestamp_seconds', help }, (report) => {
    if (tls !== undefined) report(tls.validUntilMs() / 1_000);
  });
}

function clientChecks(
  { resolved }: NodeSettings,
  port: TlsServerOptions['port'],
  protocol: SecurityProtocol,
): Pick<TlsServerOptions, 'clientAuth' | 'identify'> {
  const wanted = protocol === 'SSL' ? settingValue(resolved, tlsSettings.clientAuth) : 'none';
  const rules = parseMappingRules(settingValue(resolved, tlsSettings.mappingRules));
  return {
    // Probes have no certificate. The HTTP listener requires it for the other paths.
    clientAuth: port === 'http' && wanted === 'required' ? 'requested' : wanted,
    identify: (subject, _names, formerSubject) => {
      const mapped = typeof rules === 'string' ? [] : [rules(subject), rules(formerSubject)];
      const [principal, formerPrincipal] = new Set(mapped.filter((name) => name !== undefined));
      if (principal === undefined) return { refusal: `matches no rule of ${tlsSettings.mappingRules.name}` };
      return formerPrincipal === undefined ? { principal } : { principal, formerPrincipal };
    },
  };
}

function openFiles(settings: NodeSettings, nodeNames: NodeNames, { logger }: TlsPlatform): TlsFiles {
  const { resolved, nodeId, security } = settings;
  const fileOf = (setting: StringSetting): PemFile => ({
    setting: setting.name,
    path: settingValue(resolved, setting).replaceAll(nodeIdMark, String(nodeId ?? 1)),
  });
  const optional = (file: PemFile): PemFile | undefined => (file.path === '' ? undefined : file);
  const password = settingValue(resolved, tlsSettings.keyPassword);
  const neededId = security.peer === 'SSL' && namesPeers(settings) ? nodeId : undefined;
  try {
    return new TlsFiles({
      certificate: fileOf(tlsSettings.keystore),
      key: optional(fileOf(tlsSettings.key)),
      authorities: optional(fileOf(tlsSettings.truststore)),
      passphrase: password === '' ? undefined : password,
      versions: settingValue(resolved, tlsSettings.versions),
      problemWith: (names) =>
        neededId === undefined || nodeNames.covers(names, neededId)
          ? undefined
          : `lacks the DNS name ${nodeNames.of(neededId)}, by which other nodes know this one (it has ${names.join(', ') || 'none'}); issue one with that name, or change ${tlsSettings.peerName.name}`,
      logger,
    });
  } catch (error) {
    if (!(error instanceof PemError)) throw error;
    const { path = '' } = Object(error.cause) as { path?: string };
    const isMissing = systemCodeOf(error.cause) === 'ENOENT' && path.endsWith(`node-${nodeId ?? 1}.pem`);
    const advice = isMissing ? `; \`ottla security issue DIR --node ${nodeId ?? 1}\` writes it` : '';
    throw new NodeError('invalidSettings', error.message + advice, { cause: error });
  }
}
