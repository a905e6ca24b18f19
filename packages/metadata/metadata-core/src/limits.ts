/** The limits of the metadata. An item of a command that exceeds a limit is refused, and nothing else happens. */

/** Characters of a topic name, as in Kafka. Exceeding it fails with INVALID_TOPIC_EXCEPTION. */
export const topicNameCharsMax = 249;
/**
 * The metadata remembers at least this many deleted topics, and at most twice as many. If more are deleted while a node is down, that node
 * keeps the files of the forgotten topics and logs `log.orphaned`.
 */
export const deletedTopicsKept = 10_000;
/** Partitions of one topic. Exceeding it fails with INVALID_PARTITIONS. */
export const partitionsPerTopicMax = 10_000;
/** Partitions of all topics together. Exceeding it fails with POLICY_VIOLATION. */
export const partitionsPerClusterMax = 1_000_000;
/**
 * Heap for the metadata state of each partition in the cluster, on every node: in the current image and in the last
 * snapshot.
 */
export const partitionStateHeapBytes = 1024;
/** Heap for each partition that a broker stores and that has records. */
export const partitionLogHeapBytes = 5120;
/** Heap that a node needs without metadata. */
export const nodeHeapBytes: number = 64 * 1024 * 1024;
/**
 * Share of the heap for a node and all metadata together: partitions, configs, ACLs, users, quotas, keys, sessions,
 * locks and schemas. The rest is needed for requests and for the next startup. Exceeding it fails with
 * POLICY_VIOLATION, or registry error 42209.
 */
export const metadataHeapShare = 0.75;
/** Heap that each kind of metadata may use even if the others have used up `metadataHeapShare`, so that locks and settings still work. */
export const metadataKindReservedBytes: number = 2 * 1024 * 1024;
/** Partitions that one command can create, as in Kafka. This limits how long planning blocks other requests. Exceeding it fails with POLICY_VIOLATION. */
export const partitionsPerCommandMax = 10_000;
/** Items, such as topics or resources, in one command. Items beyond the limit are rejected with POLICY_VIOLATION. */
export const itemsPerCommandMax = 10_000;
/** Replicas of one partition. Exceeding it fails with INVALID_REPLICATION_FACTOR or INVALID_REPLICA_ASSIGNMENT. */
export const replicasPerPartitionMax = 100;
/**
 * Leaders that are elected at once by the periodic balance, as in Kafka, so that clients do not have to find
 * too many new leaders at the same time. The next balance elects the others a few seconds later.
 */
export const electionsPerBalanceMax = 1_000;
/** Percent by which a broker may lead more than an even share of the partitions during an outage. Above: it passes some to other replicas. */
export const leaderSurplusPercentMax = 10;
/** Partitions that are compared for one move of a leader, so that its cost does not grow with the cluster. Later moves compare the others. */
export const leaderChoicesComparedMax = 64;
/**
 * Partitions whose leader or ISR one command changes after a broker has come or gone. It limits the time for which
 * planning blocks other requests, and the size of the log entry. The metadata leader then continues with the others.
 */
export const electionsPerCommandMax = 10_000;
/** Partitions in one command for comparisons of logs. The others follow in the next one. */
export const comparisonStepsMax = 1_000;
/** Leader epochs in the report of a log. Records of earlier ones count as equal on all replicas. */
export const reportedEpochsMax = 16;
/** Consumer groups with configs of their own. Exceeding it fails with POLICY_VIOLATION, until the configs of other groups are deleted. */
export const configuredGroupsMax = 10_000;
/** Characters of the name of a consumer group with configs. Above: INVALID_REQUEST. */
export const groupNameCharsMax = 1_024;
/** Characters of one config value. Exceeding it fails with INVALID_CONFIG. */
export const configValueCharsMax = 32_768;
/** Endpoints of a broker. Above: INVALID_REGISTRATION. */
export const endpointsPerBrokerMax = 16;
/** Characters of a host, rack or listener name. Above: INVALID_REGISTRATION. */
export const brokerTextCharsMax = 1_024;
/**
 * Entities (users, client ids, and pairs of a user and a client id) that have quotas. Exceeding it fails with
 * POLICY_VIOLATION.
 */
export const quotaEntitiesMax = 10_000;
/** Characters of a user or client id that a quota names. Above: INVALID_REQUEST. */
export const quotaNameCharsMax = 1_024;
/** Producer ids that a broker gets at once. Ids that it has not used when it stops are never used. */
export const producerIdBlockSize = 1_000;
/** Open sessions. Exceeding it fails with POLICY_VIOLATION. */
export const sessionsMax = 100_000;
/** Sessions that one command ends, so that its records fit into one log entry. Above: POLICY_VIOLATION. */
export const sessionsPerCommandMax = 1_000;
/**
 * Keys and candidates that are deleted with the sessions of one command, because it is replayed in one step. A command
 * with one session is always accepted. Above: POLICY_VIOLATION.
 */
export const holdingsPerCommandMax = 20_000;
/**
 * The shortest session timeout. With a shorter one, a session could expire during a garbage collection pause. A lower
 * value fails with INVALID_SESSION_TIMEOUT.
 */
export const sessionTimeoutMsMin = 1_000;
/**
 * The longest session timeout. The keys and locks of a failed client remain for that time. Exceeding it fails with
 * INVALID_SESSION_TIMEOUT.
 */
export const sessionTimeoutMsMax = 3_600_000;
/** Characters of the name of a session's owner. Above: INVALID_REQUEST. */
export const sessionOwnerCharsMax = 1_024;
/** Keys and candidates of one session, because they are deleted in one step when it ends. Exceeding it fails with POLICY_VIOLATION. */
export const holdingsPerSessionMax = 10_000;
/** Characters in a key's path. Exceeding it fails with INVALID_REQUEST. */
export const keyPathCharsMax = 1_024;
/** Bytes in a key's value. Exceeding it fails with INVALID_REQUEST. */
export const keyValueBytesMax: number = 256 * 1024;
/** Keys in total. Exceeding it fails with POLICY_VIOLATION. */
export const keysMax = 1_000_000;
/** Direct children of one parent. Exceeding it fails with POLICY_VIOLATION. */
export const childrenMax = 100_000;
/** Characters of all paths plus bytes of all values, because all keys are in memory. Exceeding it fails with POLICY_VIOLATION. */
export const keyBytesMax: number = 256 * 1024 * 1024;
/** Keys in one page of a list. */
export const keysPerListMax = 10_000;
/** Conditions in a transaction. Exceeding it fails with INVALID_REQUEST. */
export const conditionsPerTransactionMax = 128;
/** Operations in each list of a transaction. Exceeding it fails with INVALID_REQUEST. */
export const operationsPerTransactionMax = 128;
/** Bytes of all values in a transaction. Exceeding it fails with INVALID_REQUEST. */
export const transactionBytesMax: number = 1024 * 1024;
/**
 * Bytes in the response to a transaction. Exceeding it fails with INVALID_REQUEST, and nothing is changed. gRPC clients
 * accept 4 MiB by default, and this limit leaves room for the message envelope.
 */
export const transactionReplyBytesMax: number = 4 * 1024 * 1024 - 1024;
/** Characters in an election or lock name. Exceeding it fails with INVALID_REQUEST. */
export const electionNameCharsMax = 512;
/** Bytes in a candidate's value. Exceeding it fails with INVALID_REQUEST. */
export const candidateValueBytesMax = 1_024;
/** Candidates of one election or lock, including its leader. Exceeding it fails with POLICY_VIOLATION. */
export const candidatesPerElectionMax = 10_000;
/** Candidates of all elections and locks. Exceeding it fails with POLICY_VIOLATION. */
export const candidatesMax = 100_000;
/** ACLs in a cluster. Exceeding it fails with POLICY_VIOLATION. */
export const aclsMax = 100_000;
/**
 * Filters in one command that deletes ACLs, because each one is compared with every ACL. Exceeding it fails with
 * POLICY_VIOLATION.
 */
export const aclFiltersPerCommandMax = 100;
/** Mirrors in one cluster. Creating another one fails. */
export const linksMax = 32;
/** Bytes of one mirror's settings, secrets and certificates. A larger definition is rejected. */
export const linkBytesMax: number = 512 * 1024;
/** Characters of the resource name, principal or host of an ACL. Exceeding it fails with INVALID_REQUEST. */
export const aclTextCharsMax = 1_024;
/** Credentials, one per user and mechanism. Exceeding it fails with POLICY_VIOLATION. */
export const credentialsMax = 100_000;
/** Characters in the user name of a credential. Exceeding it fails with UNACCEPTABLE_CREDENTIAL. */
export const credentialUserCharsMax = 1_024;
/** Fewest iterations of a SCRAM credential, as in Kafka. Below: UNACCEPTABLE_CREDENTIAL. */
export const scramIterationsMin = 4_096;
/**
 * Most iterations of a SCRAM credential, as in Kafka, because every login computes them. Above:
 * UNACCEPTABLE_CREDENTIAL.
 */
export const scramIterationsMax = 16_384;
/** The minimum salt size of a SCRAM credential, in bytes. A lower value fails with UNACCEPTABLE_CREDENTIAL. */
export const scramSaltBytesMin = 8;
/** The maximum salt size of a SCRAM credential, in bytes. Exceeding it fails with UNACCEPTABLE_CREDENTIAL. */
export const scramSaltBytesMax = 64;
/** Characters in a subject name. Exceeding it fails with registry error 42208. */
export const subjectCharsMax = 1_024;
/** Versions of one subject, including soft-deleted ones. Exceeding it fails with registry error 42205. */
export const versionsPerSubjectMax = 10_000;
/** Bytes of all schemas and subjects, because every node has them in memory. Exceeding it fails with registry error 42209. */
export const registryBytesMax: number = 128 * 1024 * 1024;
/** The share of the heap for all schemas and subjects, if that is less than `registryBytesMax`. Exceeding it fails with registry error 42209. */
export const registryHeapShare: number = 1 / 16;
/** Bytes that a version or a reference counts besides its names. A schema counts twice as many besides its text. */
export const schemaEntryBytes = 400;
/** The highest id of a schema and the highest version, because clients store them in 32 bits with a sign. */
export const schemaIdMax = 0x7fff_ffff;
/** The ids of schemas continue above this number times the generation after a restored backup. */
export const schemaIdsPerGeneration = 1_000_000;
/** Features in a broker registration. Above: INVALID_REGISTRATION. */
export const featuresPerBrokerMax = 100;
/** Request ids in one group. A group is deleted as a whole. Above: the next group begins. */
export const requestsPerGroupMax = 12_500;
/** Bytes of the replies in one group of request ids. Above: the next group begins. */
export const requestGroupBytesMax: number = 4 * 1024 * 1024;
/** Milliseconds after which the next group of request ids begins. */
export const requestGroupMs = 30_000;
/**
 * Groups of request ids that are stored. Above: the oldest group is deleted, and a repeated request of that group would
 * be executed again. So a request id is stored for 3.5 minutes, or until 87,500 later ones were added.
 */
export const requestGroupsMax = 8;
/**
 * Bytes of a reply that is stored with its request id. Above: a repeated request gets the result that it was executed,
 * without the reply.
 */
export const requestReplyBytesMax: number = 64 * 1024;
/**
 * Increase of each partition's leader epoch when a generation begins, because its log may contain later epochs than the
 * restored copy of the metadata. An epoch has 31 bits, which is enough for 2,000 generations.
 */
export const leaderEpochsPerGeneration = 1_000_000;
/** Bytes of an encoding buffer that is kept for reuse. Above: the buffer is released. */
export const encodingMemoryKeptBytesMax: number = 64 * 1024;

/** Replica moves in one balancer plan. The remaining moves follow in later plans. */
export const plannedMovesMax = 100;
/** Obstacles in the status of the balancer, those of repairs first. */
export const obstaclesShownMax = 50;
/** Partitions that an obstacle names. The others are counted. */
export const obstaclePartitionsNamedMax = 6;
/** Topics with manual placement that the status names. The partitions of all are counted. */
export const manualTopicsNamedMax = 100;
/** Replicas that the planner compares before it can be interrupted. */
export const replicasComparedAtOnceMax = 1_000;
/** Logs that a broker lists in its disk report. If it has more, the smallest ones are counted as other files on the volume. */
export const reportedLogsMax = 20_000;
/** Intervals of the balancer after which a report is not used any more. */
export const reportIntervalsMax = 3;
/** Intervals after a broker has come or gone in which only urgent moves begin, because others may follow it. */
export const settleIntervals = 2;

/** The share of `balancer.broker.away.ms` for which a broker must serve without a break. Then its earlier absences no longer count. */
export const recoveryShareOfAwayTime: number = 1 / 3;
/** Balancer intervals without progress after which a move is cancelled. A repair with no other possible target is not cancelled. */
export const stuckIntervals = 10;
/** Intervals after that in which its target gets only replicas that no other broker can take. Its restart ends them. */
export const avoidedIntervals = 120;
/** Brokers are compared by the largest size that each partition has had within one to two times this many milliseconds. */
export const peakWindowMs: number = 6 * 60 * 60 * 1000;
/** Percentage points by which a broker's disk usage must stay below `balancer.disk.max.percent` after it receives a replica. */
export const diskMarginPercent = 5;
/** Disk usage, in percent, up to which a broker receives the replicas of a lost broker when no broker has room below the usual limit. */
export const repairDiskPercent = 90;
/** A broker gets a replica only if this many times `log.min.free.bytes` stay free. */
export const reservesKept = 1.5;
/** The share of a full volume that its movable replicas must have, unless they bring it below the limit. Otherwise they stay. */
export const reliefVolumeShareMin = 0.01;
/** Bytes that the balancer adds to the size of each replica when it compares brokers. */
export const replicaWeightBytesMax: number = 16 * 1024 * 1024;
/** The same as a share of the smallest volume, if that is less. */
export const replicaWeightVolumeShare = 0.001;
/** The share of the average by which the bytes of two brokers may differ. Above: replicas move. */
export const loadGapShareMax = 0.1;
/** The share of that difference which one move may shift. A larger one would only reverse the difference. */
export const loadGapShareMoved: number = 2 / 3;
/** The share of that difference which an exchange of two replicas must shift, because it copies both. */
export const swapGapShareMin = 0.1;

/**
 * Each restore or re-creation starts a new incarnation of a topic, with a new `lifeId`. A restored topic remembers this many recent
 * incarnations, as well as its source and its origin. Positions from older incarnations count as stale.
 */
export const continuedLivesMax = 16;

/** The parts of a standby's point that are named as incomplete. Further ones are shown as "(more)". */
export const incompleteNamesMax = 100;
/** A standby raises its leader epochs by this many when the primary reaches them, so that an election there seldom causes one here. */
export const leaderEpochsAheadOfPrimary = 1_000;
/** The numbers that a promotion or a drill leaves out. The other site would have to use this many after the point for one to repeat. */
export const skippedPerEra = { leaderEpochs: 30_000, revisions: 1e10, producerIds: 1e9, schemaIds: 10_000 } as const;

/**
 * The last leader epoch of a partition, because batches and the Kafka protocol store it in 32 bits with a sign. A partition
 * that reaches it gets no leader any more. Each election uses one epoch, and each restore of the cluster a million.
 */
export const leaderEpochMax = 0x7fff_ffff;

/**
 * Recovery points without a name that are kept because they have a topic or records that were then deleted. Beyond that, the oldest
 * lose this protection, and the node logs `backup.point.displaced`.
 */
export const deletionPointsMax = 24;

/** Recovery points that are kept under a name. A request to keep another one is rejected. */
export const namedPointsMax = 100;
