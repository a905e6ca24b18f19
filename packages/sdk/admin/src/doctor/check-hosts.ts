/** The check of `ottla doctor` for hosts that run several brokers. Pure. */
import { counted, nodesText } from '@ottla/base';
import type { BrokerHealth } from '../types.ts';
import { type Finding, fine } from './finding.ts';

const check = 'hosts';

/** Has no finding if each broker is a host of its own. */
export function checkHosts(brokers: readonly BrokerHealth[]): readonly Finding[] {
  const hosts = Map.groupBy(brokers, ({ hostId, id }) => hostId ?? id);
  if (hosts.size === brokers.length) return [];
  const findings = [...hosts].flatMap(([host, own]) => (own.length > 1 ? checkHost(host, own) : []));
  return findings.length > 0
    ? findings
    : [fine(check, undefined, `${brokers.length} brokers on ${counted(hosts.size, 'host')}`)];
}

/** Only warns, because the `brokers` check reports whether partitions depend on brokers that are out of service. */
function checkHost(host: number, brokers: readonly BrokerHealth[]): readonly Finding[] {
  const nodes = nodesText(brokers.map(({ id }) => id));
  if (brokers.every(({ fenced }) => fenced))
    return warning(
      `the whole host ${host} is out of service, with ${nodes}`,
      `start it. If it is gone for good, add another host, and run "ottla cluster remove ${host} --host --execute"`,
    );
  if (new Set(brokers.map(({ rack }) => rack)).size > 1)
    return warning(`${nodes} are on host ${host}, but on different racks`, 'start them with the same broker.rack');
  return [];
}

function warning(found: string, remedy: string): readonly Finding[] {
  return [{ level: 'warning', check, node: undefined, found, remedy }];
}
