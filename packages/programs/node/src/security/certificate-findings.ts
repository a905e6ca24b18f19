/** The rows of `ottla doctor` for addresses that clients are sent to, and that the certificate of the node does not cover. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { usesTls } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import { machineAddresses } from '../own-host.ts';
import { type ClientListener, isWildcard } from '../settings/client-listeners.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { isLoopback } from '../settings/security.ts';
import { hostsIn } from './security-directory.ts';

const check = 'certificate';

export function certificateFindings(
  { listeners, roles }: NodeSettings,
  nodeId: number,
  certificate: X509Certificate,
): NodeFinding[] {
  const covers = (host: string): boolean =>
    (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host.replace(/%.*/, ''))) !== undefined;
  const kafka = roles.includes('broker') ? advertisedWithTls(listeners.kafka) : [];
  const hosts = [...new Set([...kafka, ...advertisedWithTls(listeners.grpc)])].filter((host) => !isWildcard(host));
  const names = hostsIn(certificate);
  const findings: NodeFinding[] = [];

  const missing = hosts.filter((host) => !covers(host));
  if (missing.length > 0) {
    const issue = `ottla security issue DIR --node '${nodeId}=${[...names, ...missing].join()}'`;
    findings.push({
      // A proxy at that address may end TLS with a certificate of its own, and this node cannot tell.
      level: 'warning',
      check,
      found: `it does not cover ${missing.join(' and ')}, where clients are sent, so they reject it unless a proxy ends TLS there`,
      remedy: `advertise one of its hosts (${names.join(', ')}), or replace it: \`${issue}\``,
    });
  }

  // Without an advertised host, a Kafka client is sent to the IP address that it has reached. The SDKs keep the name that they were given.
  const addresses = machineAddresses().filter((address) => !isLoopback(address) && !address.startsWith('fe80:'));
  if (kafka.some(isWildcard) && addresses.length > 0 && !addresses.some(covers))
    findings.push({
      level: 'warning',
      check,
      found: `it does not cover ${addresses.join(' or ')}, where Kafka clients of other machines are sent, so they reject it`,
      remedy: `restart the node with a name of the certificate in --advertised-host; it is for ${names.join(', ')}`,
    });
  return findings;
}

function advertisedWithTls(listeners: readonly ClientListener[]): string[] {
  return listeners
    .filter(({ securityProtocol }) => usesTls(securityProtocol))
    .map(({ advertised, host }) => advertised.host ?? host);
}
