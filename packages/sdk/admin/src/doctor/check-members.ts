/** Voters that can fail together, and members that the other checks do not cover. Pure. */
import { nodesText } from '@ottla/base';
import type { BrokerHealth } from '../types.ts';
import { type Finding, fine, warning } from './finding.ts';

interface Member {
  readonly id: number;
  readonly role: string;
}

type Broker = Pick<BrokerHealth, 'id' | 'rack' | 'fenced'>;

/** With fewer racks or fewer voters, no placement survives the loss of each rack. */
const spreadMin = 3;

export function checkMembers(
  members: readonly Member[],
  brokers: readonly Broker[],
  examined: readonly { readonly id: number }[],
): Finding[] {
  const known = new Set([...brokers, ...examined].map(({ id }) => id));
  const skipped = members.map(({ id }) => id).filter((id) => !known.has(id));
  const found = `${nodesText(skipped)}: a node that is not a broker is examined only if --bootstrap-server names it`;
  return [...checkRacks(members, brokers), ...(skipped.length === 0 ? [] : [fine('not examined', undefined, found)])];
}

/**
 * Warns if one rack has a majority of the voters. That can follow the outage of a rack, because a vote that has moved to a standby does not
 * move back. Only the racks of brokers are known.
 */
function checkRacks(members: readonly Member[], brokers: readonly Broker[]): Finding[] {
  const voters = members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  const racks = new Set(brokers.filter(({ fenced }) => !fenced).flatMap(({ rack }) => rack ?? []));
  if (racks.size < spreadMin || voters.length < spreadMin) return [];
  return [...racks].flatMap((rack): Finding | [] => {
    const together = voters.filter((id) => brokers.some((broker) => broker.id === id && broker.rack === rack));
    if (2 * together.length <= voters.length) return [];
    return warning(
      'racks of voters',
      `rack ${rack} has a majority of the voters, ${nodesText(together)}, so its loss stops all changes of the metadata`,
      'move a vote to a node on another rack: see "ottla manual roles"',
    );
  });
}
