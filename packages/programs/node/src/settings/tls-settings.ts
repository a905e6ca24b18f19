/** The settings of TLS and of the protocols of all ports. They have Kafka's names where Kafka has one. */
import type { BooleanSetting, EnumSetting, ListSetting, SettingDeclaration, StringSetting } from '@ottla/base';

/** Stands for the id of the node in paths and in the name of a node's certificate. */
export const nodeIdMark = '{node.id}';

function text(name: string, documentation: string, value = ''): StringSetting {
  return { name, documentation, kind: 'string', default: value, charsMax: 4_096, applies: 'restart' };
}

function pemOnly(name: string): EnumSetting<'PEM'> {
  const documentation = 'The format of the file. Convert JKS and PKCS12 with `keytool` and `openssl pkcs12`.';
  return { name, documentation, kind: 'enum', default: 'PEM', allowed: ['PEM'], applies: 'restart' };
}

interface TlsSettingDeclarations {
  readonly protocol: StringSetting;
  readonly httpProtocol: StringSetting;
  readonly peerProtocol: StringSetting;
  readonly allowPlaintext: BooleanSetting;
  readonly peerName: StringSetting;
  readonly keystore: StringSetting;
  readonly keystoreType: EnumSetting<'PEM'>;
  readonly key: StringSetting;
  readonly keyPassword: StringSetting;
  readonly truststore: StringSetting;
  readonly truststoreType: EnumSetting<'PEM'>;
  readonly clientAuth: EnumSetting<'none' | 'requested' | 'required'>;
  readonly mappingRules: StringSetting;
  readonly versions: ListSetting<'TLSv1.2' | 'TLSv1.3'>;
}

export const tlsSettings: TlsSettingDeclarations = {
  protocol: text(
    'security.protocol',
    'PLAINTEXT, SSL (TLS), SASL_PLAINTEXT (login) or SASL_SSL (both), for each listener whose protocol is not set by `listener.security.protocol.map` or by its name (other than PLAINTEXT). Empty: PLAINTEXT for Kafka listeners, and that of the inter-broker Kafka listener for gRPC listeners.',
  ),
  httpProtocol: text(
    'http.security.protocol',
    'The protocol of `http.port`. Empty: that of the inter-broker gRPC listener. /livez and /readyz always answer in plain text too.',
  ),
  peerProtocol: text(
    'security.inter.broker.protocol',
    'The protocol of `peer.port`: PLAINTEXT, or SSL for mutual TLS with the certificates of nodes. SASL_SSL means SSL. Empty: SSL if the inter-broker Kafka or gRPC listener has TLS.',
  ),
  allowPlaintext: {
    name: 'security.allow.plaintext',
    documentation:
      'For securing a running cluster: ports with TLS also accept plain text without a login, and the node reaches nodes without TLS. The cluster is open to everyone while this is true.',
    kind: 'boolean',
    default: false,
    applies: 'restart',
  },
  peerName: text(
    'peer.certificate.name',
    `The DNS name that identifies a certificate as belonging to a node; \`${nodeIdMark}\` stands for its id. Only such a certificate opens the peer port, and only for that id. Without \`${nodeIdMark}\`, the nodes may share a certificate, and each can claim any id.`,
    `node-${nodeIdMark}.ottla.internal`,
  ),
  keystore: text(
    'ssl.keystore.location',
    `The PEM file with the certificate of this node, its chain, and its key. In all \`ssl.*.location\` settings, \`${nodeIdMark}\` stands for the node id, a relative path in a settings file begins at that file, and a changed file applies to new connections within seconds.`,
  ),
  keystoreType: pemOnly('ssl.keystore.type'),
  key: text('ssl.key.location', 'The PEM file with the key, if that is not in `ssl.keystore.location`.'),
  keyPassword: { ...text('ssl.key.password', 'The password of an encrypted key.'), sensitive: true },
  truststore: text(
    'ssl.truststore.location',
    'The PEM file with the certificates of the CAs that sign those of nodes and clients. No other CA is trusted.',
  ),
  truststoreType: pemOnly('ssl.truststore.type'),
  clientAuth: {
    name: 'ssl.client.auth',
    documentation:
      'Whether clients of SSL listeners log in with a certificate. A client without one is `User:ANONYMOUS`. As in Kafka, it does not apply to SASL_SSL.',
    kind: 'enum',
    default: 'none',
    allowed: ['none', 'requested', 'required'],
    applies: 'restart',
  },
  mappingRules: text(
    'ssl.principal.mapping.rules',
    'How the subject of a certificate becomes a user name, as `RULE:^CN=([^,]+).*$/$1/L,DEFAULT`. The first rule that matches the whole subject applies; L and U change the case; DEFAULT keeps the subject. A certificate that matches no rule is rejected.',
    'DEFAULT',
  ),
  versions: {
    name: 'ssl.enabled.protocols',
    documentation: 'The versions of TLS.',
    kind: 'list',
    default: ['TLSv1.2', 'TLSv1.3'],
    allowed: ['TLSv1.2', 'TLSv1.3'],
    itemsMin: 1,
    applies: 'restart',
  },
};

export const tlsSettingDeclarations: readonly SettingDeclaration[] = Object.values(tlsSettings) as SettingDeclaration[];
