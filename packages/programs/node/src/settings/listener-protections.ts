/**
 * The protections of a node, by the names that the cluster stores and operators type. Pure.
 *
 *     kafka.tls, grpc.login     on all listeners of `kafka`, `grpc`, `http` or `peer`
 *     kafka.EXTERNAL.login      on this listener, while another one of its protocol is without
 *     acls, acls.default-deny   ACLs are enforced; a resource without an ACL is closed
 *     acls.groups               groups are read from tokens; without that, a rule that denies a group would have no effect
 */
import { type SecurityProtocol, settingValue, usesSasl, usesTls } from '@ottla/base';
import { authorizerSettings, loginSettings } from '@ottla/broker';
import type { NodeSettings } from './node-settings.ts';
import { tlsSettings } from './tls-settings.ts';

/** Ignores `security.allow.plaintext`, which suspends protections and does not remove them. */
export function configuredProtections({ resolved, listeners, security }: NodeSettings): string[] {
  const needsCertificate = settingValue(resolved, tlsSettings.clientAuth) === 'required';
  const hasLogin = (protocol: SecurityProtocol): boolean =>
    usesSasl(protocol) || (protocol === 'SSL' && needsCertificate);
  const names: string[] = [];
  for (const [kind, has] of Object.entries({ tls: usesTls, login: hasLogin })) {
    for (const [protocol, all] of Object.entries(listeners)) {
      const protectedOnes = all.filter(({ securityProtocol }) => has(securityProtocol));
      if (protectedOnes.length === all.length) names.push(`${protocol}.${kind}`);
      else names.push(...protectedOnes.map(({ name }) => `${protocol}.${name?.name}.${kind}`));
    }
    if (has(security.http)) names.push(`http.${kind}`);
  }
  if (usesTls(security.peer)) names.push('peer.tls');
  const { isEnforced, allowsWithoutAcls } = authorizerSettings(resolved);
  if (isEnforced) names.push('acls');
  if (isEnforced && !allowsWithoutAcls) names.push('acls.default-deny');
  if (isEnforced && loginSettings(resolved).issuers.some(({ groupClaims }) => groupClaims.length > 0))
    names.push('acls.groups');
  return names.sort();
}

/**
 * `kafka.tls` includes `kafka.EXTERNAL.tls`. Otherwise a listener that is gone counts as unprotected: a node without its settings file
 * has no listener EXTERNAL, and serves the same port in plain text.
 */
export function missingProtections(wanted: readonly string[], present: readonly string[]): string[] {
  const isPresent = (name: string): boolean => present.includes(name) || present.includes(name.replace(/\..+\./, '.'));
  return [...new Set(wanted)].filter((name) => !isPresent(name)).sort();
}

/** The settings that an operator should compare if these protections are missing. */
export function settingsBehind(names: readonly string[]): string {
  const settingOf = (name: string): string => {
    if (name === 'acls.groups') return 'sasl.oauthbearer.groups.claim.names';
    if (name.startsWith('acls')) return names.includes('acls') ? 'super.users' : 'allow.everyone.if.no.acl.found';
    if (name.startsWith('http.')) return tlsSettings.httpProtocol.name;
    return name === 'peer.tls' ? tlsSettings.peerProtocol.name : 'security.protocol, the listeners';
  };
  return [...new Set(names.map(settingOf))].join(', ');
}
