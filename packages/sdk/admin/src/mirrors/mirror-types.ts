/** The options and results of `admin.mirrors`. */
import type { AbortOptions, Duration } from '@ottla/client-core';

/** The source of a link, and the things that it copies. A pattern is a regular expression for whole names. */
export interface MirrorOptions<Time extends Duration = number> {
  /** Kafka's client properties, such as `bootstrap.servers`, `sasl.jaas.config` and `schema.registry.url`. Certificates are PEM texts. */
  readonly source: Readonly<Record<string, string>>;
  /** Default: all but internal topics. */
  readonly topics?: string | undefined;
  /** Topics that are left out although `topics` matches them. Default: none. */
  readonly excludeTopics?: string | undefined;
  /** The groups whose offsets in these topics are copied; false for none. Default: all. */
  readonly groups?: string | false | undefined;
  /** Subjects whose schemas are not copied. Default: none. */
  readonly excludeSubjects?: string | undefined;
  /** Default: true. */
  readonly acls?: boolean | undefined;
  /** For all brokers together. Default: 0, which is no limit. */
  readonly bytesPerSecond?: number | undefined;
  /** Of new mirror topics. Default: that of this cluster. */
  readonly replicationFactor?: number | undefined;
  /** How often topics, configs, offsets, ACLs and schemas are read. Records are copied as they arrive. Default: 10,000. */
  readonly syncIntervalMs?: Time | undefined;
  /** The limit for requests to the registry of the source. Default: 50. */
  readonly registryRequestsPerSecond?: number | undefined;
}

/** Something that is not copied, or that needs the operator. */
export interface MirrorNotice {
  /** `write`: the source has records of a promoted topic that this cluster lacks. */
  readonly kind: 'source' | 'topic' | 'config' | 'group' | 'acl' | 'user' | 'quota' | 'schema' | 'write';
  /** Empty if the notice is about all things of its kind. */
  readonly name: string;
  readonly message: string;
  /** Whether records, offsets, rights or schemas are missing here until the cause is removed. */
  readonly blocks: boolean;
  /** Whether something stays behind or will not work here, although a promotion is not refused for it. */
  readonly warns?: boolean;
}

/** The things that a link copies at its start. */
export interface MirrorPlan {
  readonly sourceClusterId: string;
  /** `records` is a difference of offsets, and undefined if a leader of the source has not responded. */
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: number;
    readonly records?: number | undefined;
  }[];
  readonly groups: readonly string[];
  readonly acls: number;
  /** Versions of subjects. */
  readonly schemas: number;
  readonly notices: readonly MirrorNotice[];
}

/** Both are undefined while the lag of one partition is unknown. */
export interface MirrorLag {
  /** A difference of offsets, so it includes markers and the gaps of compaction. */
  readonly lagRecords?: number | undefined;
  /** The copy has all records that the source had this long ago. It grows while the source does not respond. */
  readonly lagMs?: number | undefined;
}

/** A link. It contains no secret. */
export interface MirrorStatus extends MirrorLag {
  readonly name: string;
  /** The bootstrap servers. */
  readonly source: string;
  readonly registry?: string | undefined;
  readonly options: Omit<MirrorOptions<Duration>, 'source'>;
  readonly paused: boolean;
  /** `failing`: a partition has a problem, or a notice blocks. */
  readonly state: 'mirroring' | 'paused' | 'failing' | 'promoted';
  /** Since the offsets of all groups were last copied; undefined if the present coordinator has not done that. */
  readonly syncedAgoMs?: number | undefined;
  readonly topics: readonly MirroredTopic[];
  readonly groups: number;
  readonly acls: number;
  readonly schemas: number;
  readonly notices: readonly MirrorNotice[];
}

export interface MirroredTopic extends MirrorLag {
  readonly name: string;
  readonly state: MirrorStatus['state'] | 'promoting';
  readonly partitions: readonly MirroredPartition[];
}

export interface MirroredPartition extends MirrorLag {
  readonly partition: number;
  readonly leaderId: number;
  /** The end of the copied records. */
  readonly endOffset?: number | undefined;
  readonly sourceEndOffset?: number | undefined;
  readonly problem?: string | undefined;
}

export interface VerifyMirrorOptions extends AbortOptions {
  /** Default: all of the link. */
  readonly topics?: readonly string[] | undefined;
  /** Called while the records are read. */
  readonly onProgress?:
    | ((progress: { readonly partitionsDone: number; readonly partitions: number; readonly bytes: number }) => void)
    | undefined;
}

export interface MirrorVerification {
  /** Whether no partition has a difference. */
  readonly equal: boolean;
  readonly partitions: readonly VerifiedPartition[];
}

export interface VerifiedPartition {
  readonly topic: string;
  readonly partition: number;
  /** The range that was compared. */
  readonly startOffset: number;
  readonly endOffset: number;
  readonly batches: number;
  /** Records of a compacted topic that only one side has. They are no difference, because each side compacts at its own time. */
  readonly compactedRecords: number;
  /** Offsets of the source behind the end that the copy had when the comparison began. They are no difference. */
  readonly uncopiedOffsets: number;
  /** The first one. */
  readonly difference?: string | undefined;
  /** Some ids in the records that this cluster's registry lacks. Empty if the link has no registry. */
  readonly unknownSchemaIds: readonly string[];
}

export interface PromoteMirrorOptions<Time extends Duration = number> extends AbortOptions {
  /** Default: all of the link. */
  readonly topics?: readonly string[] | undefined;
  /** Promotes whatever has been copied, also without the source. */
  readonly force?: boolean | undefined;
  /** Does not wait until the groups of these topics have no members at the source. */
  readonly ignoreMembers?: boolean | undefined;
  /** Accepts groups that were used in this cluster, and have other offsets here than at the source. */
  readonly keepOffsets?: boolean | undefined;
  /** For how long the source must get no records and commits. Default: 5,000. */
  readonly quietMs?: Time | undefined;
  /** How long to wait while the lag does not shrink. Default: 90,000, which is enough for Kafka to abort a transaction. */
  readonly timeoutMs?: Time | undefined;
  /** Gets the reason of each wait. */
  readonly onProgress?: ((waitingFor: string) => void) | undefined;
}

/** All these topics take writes. */
export interface MirrorPromotion {
  readonly topics: readonly string[];
  readonly alreadyPromoted: readonly string[];
  /** The groups whose last offsets this call has copied. */
  readonly groups: readonly string[];
  readonly forced: boolean;
  readonly partitions: readonly PromotedPartition[];
  readonly notices: readonly MirrorNotice[];
}

export interface PromotedPartition {
  readonly topic: string;
  readonly partition: number;
  /** The end of the copied records. */
  readonly endOffset: number;
  /** The last end of the source that is known. A source that was lost may have had more. */
  readonly sourceEndOffset?: number | undefined;
  readonly missingRecords?: number | undefined;
  readonly abortedTransactions: number;
}
