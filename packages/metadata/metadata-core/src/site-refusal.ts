/**
 * Decides which commands a site refuses. A site is one of two paired clusters: the primary, or the standby that copies it in recovery
 * points (see `state/standby.ts`). A standby must stay a copy, so it refuses commands that change data, such as topics, ACLs and keys.
 * It accepts those that run its own cluster, such as broker registrations and ISR changes.
 */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import type { MetadataCommand } from './command.ts';
import type { NamedResource } from './config-changes/commands.ts';
import { topicConfigSynonyms } from './configs/broker-configs.ts';
import type { MetadataImage } from './image.ts';
import { ConfigResourceType } from './state/config-resource.ts';
import { brokerOwnerStart } from './state/session.ts';
import { type StandbyState, whySiteIsClosed } from './state/standby.ts';

/** The reason to refuse a command, or undefined. Its code is retriable if the site may open within seconds. */
export function siteRefusal(image: MetadataImage, command: MetadataCommand): ProtocolOutcome | undefined {
  const message = image.standby && reasonAgainst(image, image.standby, command);
  if (message === undefined) return undefined;
  const isPassing = whySiteIsClosed(image.standby)?.isPassing === true;
  return outcome(isPassing ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.POLICY_VIOLATION, message);
}

/** The final error for a request that a standby cannot serve. Undefined if the site is open, or may open within seconds. */
export function standbyRefusal({ standby }: MetadataImage): ProtocolOutcome | undefined {
  const closed = whySiteIsClosed(standby);
  return closed?.isPassing === false ? outcome(ErrorCode.POLICY_VIOLATION, closed.message) : undefined;
}

/**
 * Why a client that knows both sites should use the other one; undefined on a primary or an unpaired cluster. A site in a drill is open,
 * but is no primary, because it discards its writes afterwards.
 */
export function whyNotPrimary({ standby }: MetadataImage): string | undefined {
  if (standby?.phase !== 'drill') return whySiteIsClosed(standby)?.message;
  const { clusterId, addresses } = standby.other;
  return `This cluster is in a drill, and its primary is cluster ${clusterId} (gRPC: ${addresses}).`;
}

/**
 * The id that both sites of a pair have in common, also after the pair has ended. A site's own cluster id cannot serve, because an empty
 * cluster that replaces a lost site often gets the same id. Empty for a new standby, which learns the id with its first recovery point.
 * Undefined if the cluster has never been paired.
 */
export function pairIdOf({ cluster, standby }: MetadataImage): string | undefined {
  if (standby === undefined) return cluster.originClusterId;
  if (standby.phase === 'following' && standby.point === undefined) return '';
  return cluster.originClusterId ?? cluster.clusterId;
}

/**
 * Why the site closes its Kafka ports; undefined if it does not. After a change of roles, clients may still have the standby's brokers
 * in their metadata, even days later. Before the first change, the standby has had no clients. It keeps the ports open, because an error
 * message helps more than a refused connection.
 */
export function whyKafkaIsClosed(image: MetadataImage): string | undefined {
  const { standby } = image;
  const hasChangedRoles = standby !== undefined && (standby.era > 0 || standby.phase === 'replaced');
  return hasChangedRoles ? standbyRefusal(image)?.message : undefined;
}

const topicDefaults = new Set([...topicConfigSynonyms.values()].flat().map(({ name }) => name));

/** Whether a standby copies this config from its primary. Configs of buckets and brokers are not copied, as each site has its own. */
export function isFollowedConfig(resource: NamedResource, name: string): boolean {
  if (/remote\.|local\.retention\.|\.throttled\./.test(name)) return false;
  return resource.type !== ConfigResourceType.broker || (resource.name === '' && topicDefaults.has(name));
}

/** The message with which a paired site refuses the command; undefined if it accepts it. */
function reasonAgainst(image: MetadataImage, site: StandbyState, command: MetadataCommand): string | undefined {
  if (command.kind === 'changeMirror')
    return 'A standby cannot follow mirrors, so a paired cluster has none; see "ottla standby unpair --help".';
  if (unblocksCutBack(site, command)) return undefined;
  if (site.phase !== 'drill') return changesData(command) ? whySiteIsClosed(site)?.message : undefined;
  const deletesFromPoint =
    command.kind === 'deleteTopics' &&
    command.topics.some(({ topicId, name = '' }) => {
      const id = topicId ?? image.topicIds.get(name);
      return id !== undefined && site.ranges.has(id);
    });
  return deletesFromPoint || command.kind === 'beginTopicRestore'
    ? 'A drill can neither delete nor restore the topics of the primary, because this site must return to its point.'
    : undefined;
}

/**
 * Whether a closed site accepts this command so that it can finish cutting its logs back to the point. That needs a leader and enough
 * replicas for each partition, and one lost broker must not keep the whole site closed.
 */
function unblocksCutBack({ phase }: StandbyState, command: MetadataCommand): boolean {
  if (command.kind === 'deleteTopics') return phase === 'promoting';
  return (
    command.kind === 'incrementalAlterConfigs' &&
    ['promoting', 'returning', 'drillStarting', 'drillEnding'].includes(phase) &&
    command.resources.every(({ changes }) => changes.every(({ name }) => name === 'min.insync.replicas'))
  );
}

function changesData(command: MetadataCommand): boolean {
  switch (command.kind) {
    case 'openSession':
      return !command.owner.startsWith(brokerOwnerStart);
    case 'transact':
      return [...command.operations, ...command.otherwise].some(({ kind }) => kind !== 'get');
    case 'incrementalAlterConfigs':
      return command.resources.some((resource) =>
        resource.changes.some(({ name }) => isFollowedConfig(resource, name)),
      );
    case 'alterConfigs':
      return command.resources.some(({ type, name }) => type !== ConfigResourceType.broker || name === '');
    case 'createTopics':
    case 'deleteTopics':
    case 'createPartitions':
    case 'allocateProducerIds':
    case 'alterQuotas':
    case 'campaign':
    case 'createAcls':
    case 'deleteAcls':
    case 'alterCredentials':
    case 'beginTopicRestore':
    case 'advanceTopicRestore':
    case 'changeRegistry':
      return true;
    default:
      return false;
  }
}
