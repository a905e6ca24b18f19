/** The reasons to refuse the host that a registration names, or to forget it. */
import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { isActive } from '../state/broker.ts';
import { hostOf } from '../state/broker-hosts.ts';
import type { RegisterBroker } from './commands.ts';

export function hostProblem(
  image: MetadataImage,
  { brokerId, hostId = brokerId }: RegisterBroker,
): ProtocolOutcome | undefined {
  if (hostId === hostOf(image, brokerId)) return undefined;
  const sentence = namingProblem(image, brokerId, hostId) ?? replicasProblem(image, brokerId, hostId);
  return sentence === undefined ? levelProblem(image, 'hosts') : outcome(ErrorCode.INVALID_REGISTRATION, sentence);
}

/**
 * Only its registration names the host of a further broker. Without it, the other brokers of that host could get second replicas of its
 * partitions. A host that is out of service gets no moves, and a partition whose only replica is away cannot be copied.
 */
export function forgottenHostProblem(image: MetadataImage, brokerId: BrokerId): ProtocolOutcome | undefined {
  const host = hostOf(image, brokerId);
  const isInService = [...image.brokers.values()].some(
    (broker) => isActive(broker) && hostOf(image, broker.id) === host,
  );
  if (host === brokerId || !isInService) return undefined;
  const topic = [...image.topics.values()].find(({ partitions }) =>
    partitions.some(({ replicas }) => replicas.length > 1 && replicas.includes(brokerId)),
  );
  if (topic === undefined) return undefined;
  return outcome(
    ErrorCode.INVALID_REQUEST,
    `Broker ${brokerId} has replicas of ${topic.name}, and without its registration host ${host} could get second ones. Run "ottla cluster decommission ${brokerId} --execute" first. Nothing was changed.`,
  );
}

/** Checks that `hostId` is a host's first node. If broker 3 named 2, and 2 named 1, one machine would count as two hosts. */
function namingProblem(image: MetadataImage, brokerId: BrokerId, hostId: BrokerId): string | undefined {
  if (!Number.isInteger(hostId) || hostId < 0 || hostId > 2 ** 31 - 1)
    return `A host has the id of its first node, a whole number from 0 to 2147483647, not ${hostId}.`;
  if (hostId === brokerId) return undefined;
  const first = hostOf(image, hostId);
  if (first !== hostId)
    return `Node ${hostId} is not the first node of its host; set broker.host.id of broker ${brokerId} to ${first}.`;
  const further = [...image.brokers.values()].find((broker) => broker.hostId === brokerId);
  return (
    further &&
    `Node ${brokerId} is the first node of the host of broker ${further.id}; start it without broker.host.id.`
  );
}

/** A broker that brings replicas to a host must keep INV-HOST-1. */
function replicasProblem(image: MetadataImage, brokerId: BrokerId, hostId: BrokerId): string | undefined {
  for (const { name, partitions } of image.topics.values()) {
    for (const [index, { replicas, reassignment }] of partitions.entries()) {
      if (!replicas.includes(brokerId)) continue;
      const { adding = [], removing = [] } = reassignment ?? {};
      const mayBothStay = (id: BrokerId): boolean =>
        [adding, removing].some((dropped) => !dropped.includes(id) && !dropped.includes(brokerId));
      const sibling = replicas.find((id) => id !== brokerId && hostOf(image, id) === hostId && mayBothStay(id));
      if (sibling !== undefined)
        return `Broker ${brokerId} cannot join host ${hostId}, because it has a replica of ${name}-${index}, like broker ${sibling} on that host. Run "ottla cluster decommission ${brokerId} --execute" first.`;
    }
  }
  return undefined;
}
