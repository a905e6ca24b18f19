/** The bounds of the replication between brokers. */

/** Bytes of one read for a follower, unless a batch is larger. Other partitions get their turn in between. */
export const replicaReadBytes: number = 1024 * 1024;
/** Bytes of small reads for a follower from which their common message is sent. A larger read has its own. */
export const replicaGatheredBytesMax: number = 256 * 1024;
/** Bytes of a batch in one message to a follower. A larger batch is sent in pieces. */
export const replicaPieceBytes: number = 4 * 1024 * 1024;
/** Reads from files that run at the same time for one follower. The other partitions wait. */
export const replicaReadsMax = 4;
/** Bytes that a leader sends to a follower before the follower's disk has confirmed them. Then it waits. */
export const replicationCreditBytes: number = 8 * 1024 * 1024;
/** Bytes of one message from a leader to a follower. The largest piece fits. */
export const replicationMessageBytesMax: number = 48 * 1024 * 1024;
/** Milliseconds after which a follower learns of a new high watermark if there are no records to send. */
export const replicaProgressMs = 10;
/**
 * Milliseconds until a follower repeats a subscription that was refused. They double with each attempt. The leader of a new
 * partition may need a moment longer than the follower to open it.
 */
export const replicaRetryMsMin = 5;
/** The longest wait in milliseconds until a follower repeats a refused subscription. */
export const replicaRetryMsMax = 100;
/** Refusals of a subscription in a row without a warning in the log of the follower. */
export const replicaRefusalsUnloggedMax = 5;
/**
 * Milliseconds without a warning in which a leader may refuse subscriptions because it does not lead yet. It opens the logs of a large
 * new topic one after another, and its metadata may be behind or ahead of the follower's.
 */
export const leaderUnreadyMsMax = 30_000;
/** Milliseconds without any data from a leader. Then the follower opens a new connection. */
export const replicationSilenceMsMax = 5_000;
/** Milliseconds before a follower connects to a leader again. Each failure doubles them. */
export const replicationPauseMsMin = 50;
/** The longest wait in milliseconds before a follower connects to a leader again. */
export const replicationPauseMsMax = 1_000;
/** Samples in which the rate of throttled replicas is measured. Kafka's default of `replication.quota.window.num`. */
export const replicaThrottleSamples = 11;
/** The length of a sample in milliseconds. Kafka's default of `replication.quota.window.size.seconds`. */
export const replicaThrottleSampleMs = 1_000;
/** The longest delay of throttled records, in milliseconds. Then the rates are checked again, because they may have changed. */
export const replicaThrottleMsMax = 1_000;
/** Milliseconds between two checks of the in-sync replicas. */
export const isrCheckMs = 500;
/** Milliseconds without a connection after which a follower leaves the in-sync replicas. */
export const replicaAbsenceMsMax = 5_000;
/** Damaged replicas that a broker withdraws at the same time. The others wait. */
export const withdrawalsMax = 16;
/** Milliseconds before a replica is copied or verified once more, so that a bad disk does not keep the leader and the volume busy. */
export const repairPauseMs = 60_000;
/** Milliseconds for which `ottla doctor` shows repaired damage: three days. */
export const repairShownMs: number = 3 * 24 * 60 * 60 * 1000;
/** Damaged and repaired replicas that a node describes for `ottla doctor`, the damaged ones first. The others are counted. */
export const damagedReplicasShownMax = 20;
