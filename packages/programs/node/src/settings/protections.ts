/**
 * How a node protects its records. Users and ACLs are in the metadata, but the settings that enforce them are not. So a backup point
 * records them, and a restored node compares them with its own. Pure.
 */
import { type SecurityProtocol, usesSasl, usesTls } from '@ottla/base';
import { authorizerSettings } from '@ottla/broker';
import type { MetadataImage } from '@ottla/metadata-core';
import type { PointSecurity } from '@ottla/tiers';
import type { NodeSettings } from './node-settings.ts';
import { requiresLogin } from './security.ts';

/** Points and `node.json` store the keys. */
const titles = {
  tls: 'TLS',
  tlsOnly: 'TLS on all listeners',
  login: 'logins',
  loginOnly: 'logins on all listeners',
  httpLogin: 'a login for HTTP',
  acls: 'enforced ACLs',
  denyByDefault: 'denial of resources without an ACL',
} as const;

type Protection = keyof typeof titles;

export function securityOfNode(settings: NodeSettings): PointSecurity {
  const { resolved, listeners, security } = settings;
  const { isEnforced, allowsWithoutAcls } = authorizerSettings(resolved);
  const hasLogin = (protocol: SecurityProtocol): boolean => requiresLogin(settings, protocol);
  const protocols = [...listeners.kafka, ...listeners.grpc].map(({ securityProtocol }) => securityProtocol);
  return {
    protections: namesOf({
      ...ofListeners(protocols, hasLogin),
      httpLogin: hasLogin(security.http),
      acls: isEnforced,
      denyByDefault: isEnforced && !allowsWithoutAcls,
    }),
    settings: [...resolved.values.values()]
      .filter(({ declaration, source }) => declaration.recorded === true && source !== undefined)
      .map(({ declaration, value }) => [declaration.name, String(value)] as const),
  };
}

/**
 * For a point of version 0.4.0, which has only the protocols of the listeners. ACLs beside plain listeners prove nothing: they are also
 * created to prepare a cluster that is still open.
 */
export function securityInMetadata({ brokers, acls }: MetadataImage): PointSecurity {
  const protocols = [...brokers.values()]
    .flatMap(({ endpoints }) => endpoints.filter(({ name }) => name !== 'peer'))
    .map(({ securityProtocol }) => securityProtocol);
  const isSecured = protocols.some((protocol) => protocol !== 'PLAINTEXT');
  if (!isSecured) return { protections: [], settings: [] };
  return {
    protections: namesOf({ ...ofListeners(protocols, usesSasl), acls: acls.size > 0 }),
    settings: new Set(protocols).size === 1 ? [['security.protocol', String(protocols[0])]] : [],
  };
}

/** For people. A name from a later version stays as it is. */
export function protectionTitles(names: readonly string[]): string[] {
  return names.map((name) => (titles as Readonly<Record<string, string>>)[name] ?? name);
}

function ofListeners(
  protocols: readonly SecurityProtocol[],
  hasLogin: (protocol: SecurityProtocol) => boolean,
): Partial<Record<Protection, boolean>> {
  return {
    tls: protocols.some(usesTls),
    tlsOnly: protocols.every(usesTls),
    login: protocols.some(hasLogin),
    loginOnly: protocols.every(hasLogin),
  };
}

function namesOf(found: Partial<Record<Protection, boolean>>): string[] {
  return Object.entries(found).flatMap(([name, isPresent]) => (isPresent ? [name] : []));
}
