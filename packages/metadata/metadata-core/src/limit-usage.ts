/** How full the limits of the metadata are. Only limits that fill up over time are listed, and not those of a single request. */
import { HeapBudget } from './heap-budget.ts';
import type { MetadataImage } from './image.ts';
import * as limits from './limits.ts';
import type { PlanContext } from './plan-context.ts';
import { isKeptForDeletion } from './state/archive.ts';
import { ConfigResourceType, resourceOfKey } from './state/config-resource.ts';

/** One row for `ottla_limit_used_ratio` and for `ottla doctor`. */
export interface LimitUsage {
  /** The label of the metric. */
  readonly limit: string;
  /** Completes "80 of 100 …". It has no names, which the caller of `ottla doctor` might not be allowed to see. */
  readonly unit: string;
  readonly used: number;
  readonly max: number;
  /** What happens at the limit, and how to make room. */
  readonly remedy: string;
}

export function metadataLimitUsage(
  image: MetadataImage,
  { heapBytesMax = Infinity, node }: Pick<PlanContext, 'heapBytesMax' | 'node'>,
): LimitUsage[] {
  return [
    ...topicUsage(image, heapBytesMax),
    ...clientUsage(image),
    ...backupUsage(image),
    ...coordinationUsage(image, node.keyBytesMax ?? Infinity),
    ...registryUsage(image, heapBytesMax),
  ];
}

function topicUsage(image: MetadataImage, heapBytesMax: number): LimitUsage[] {
  const heap = new HeapBudget(image, { heapBytesMax });
  return [
    {
      limit: 'metadata_memory',
      unit: 'bytes of memory for metadata',
      used: heap.usedBytes,
      max: heap.bytesMax,
      remedy:
        'new topics, keys and other metadata will be rejected; delete unused ones, or start the nodes with a larger heap (NODE_OPTIONS=--max-old-space-size)',
    },
    {
      limit: 'partitions',
      unit: 'partitions',
      used: image.partitionCount,
      max: limits.partitionsPerClusterMax,
      remedy: 'new topics will be rejected; delete unused ones',
    },
    {
      limit: 'leader_epochs',
      unit: 'leader epochs of one partition',
      used: highest(image.topics.values(), ({ partitions }) => highest(partitions, ({ leaderEpoch }) => leaderEpoch)),
      max: limits.leaderEpochMax,
      remedy: 'that partition will have no leader; before then, mirror the topics to a new cluster',
    },
    {
      limit: 'mirrors',
      unit: 'mirrors',
      used: image.links.size,
      max: limits.linksMax,
      remedy: 'new mirrors will be rejected; delete the finished ones',
    },
  ];
}

function clientUsage({ acls, credentials, quotas, configs }: MetadataImage): LimitUsage[] {
  return [
    {
      limit: 'acls',
      unit: 'ACLs',
      used: acls.size,
      max: limits.aclsMax,
      remedy: 'new ACLs will be rejected; delete those of former users and topics, or use prefixes',
    },
    {
      limit: 'credentials',
      unit: 'credentials',
      used: credentials.size,
      max: limits.credentialsMax,
      remedy: 'new users will be rejected; delete unused ones',
    },
    {
      limit: 'quotas',
      unit: 'users and client ids with quotas',
      used: quotas.size,
      max: limits.quotaEntitiesMax,
      remedy: 'new quotas will be rejected; delete unused ones, or use a default quota',
    },
    {
      limit: 'configured_groups',
      unit: 'queues and groups with configs',
      used: [...configs.keys()].filter((key) => resourceOfKey(key).type === ConfigResourceType.group).length,
      max: limits.configuredGroupsMax,
      remedy: 'new queues will be rejected; delete unused queues, and the configs of unused groups',
    },
  ];
}

function backupUsage({ bucket: { points } }: MetadataImage): LimitUsage[] {
  return [
    {
      limit: 'deletion_points',
      unit: 'recovery points that are kept for deleted topics and records',
      used: points.filter(isKeptForDeletion).length,
      max: limits.deletionPointsMax,
      remedy:
        'the oldest will be dropped before backup.retention.ms has passed; protect those that you may need with "ottla backup keep NAME --point ID"',
    },
    {
      limit: 'named_points',
      unit: 'recovery points with a name',
      used: points.filter(({ name }) => name !== undefined).length,
      max: limits.namedPointsMax,
      remedy: '"ottla backup keep" will be rejected; release old points with "ottla backup release NAME"',
    },
  ];
}

function coordinationUsage({ coordination }: MetadataImage, nodeKeyBytesMax: number): LimitUsage[] {
  return [
    {
      limit: 'keys',
      unit: 'coordination keys',
      used: coordination.keys.size,
      max: limits.keysMax,
      remedy: 'new keys will be rejected; delete unused ones',
    },
    {
      limit: 'key_bytes',
      unit: 'bytes of coordination keys',
      used: coordination.keyBytes,
      max: Math.min(limits.keyBytesMax, nodeKeyBytesMax),
      remedy: 'new keys and longer values will be rejected; delete unused keys',
    },
    {
      limit: 'key_children',
      unit: 'coordination keys directly below one path',
      used: highest(coordination.childCounts.values(), (count) => count),
      max: limits.childrenMax,
      remedy: 'new keys below that path will be rejected; delete some, or distribute them over several paths',
    },
    {
      limit: 'sessions',
      unit: 'sessions',
      used: coordination.sessions.size,
      max: limits.sessionsMax,
      remedy: 'new sessions will be rejected; look for a program that does not close its sessions',
    },
    {
      limit: 'candidates',
      unit: 'candidates of elections and locks',
      used: coordination.candidates.size,
      max: limits.candidatesMax,
      remedy: 'new candidates will be rejected; look for a program that does not release its locks',
    },
  ];
}

function registryUsage({ registry }: MetadataImage, heapBytesMax: number): LimitUsage[] {
  return [
    {
      limit: 'schema_bytes',
      unit: 'bytes of schemas',
      used: registry.bytes,
      max: Math.min(limits.registryBytesMax, heapBytesMax * limits.registryHeapShare),
      remedy: 'new schemas will be rejected; delete unused versions permanently',
    },
    {
      limit: 'schema_ids',
      unit: 'schema ids',
      used: Math.min(registry.nextId - 1, limits.schemaIdMax),
      max: limits.schemaIdMax,
      remedy: 'new schemas will be rejected, unless you import them with an unused id',
    },
    {
      limit: 'schema_versions',
      unit: 'versions of one subject',
      used: highest(registry.subjects.values(), ({ versions }) => versions.length),
      max: limits.versionsPerSubjectMax,
      remedy: 'new versions of that subject will be rejected; delete old ones permanently',
    },
  ];
}

function highest<Item>(items: Iterable<Item>, valueOf: (item: Item) => number): number {
  let most = 0;
  for (const item of items) most = Math.max(most, valueOf(item));
  return most;
}
