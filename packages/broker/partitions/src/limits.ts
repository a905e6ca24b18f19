/** The bounds of the partitions on a broker, of their replication, and of the registration of the broker. */

/** Logs that are opened, or attached to their partition, before other work gets its turn. */
export const logsOpenedPerTurnMax = 64;
/** Logs that are opened or removed at the same time. The others wait. */
export const logsOpenedAtOnceMax = 32;
/** Batches of idempotent producers that arrived before their partition was open. Beyond it, the oldest are dropped. */
export const earlyWritesMax = 10_000;

/** Milliseconds before a failed step of the registration is repeated; doubled each time. */
export const registrationPauseMsMin = 50;
/** The maximum pause before it is repeated, in milliseconds. */
export const registrationPauseMsMax = 1000;
/** The minimum number of heartbeats in each session timeout of a broker. A longer `broker.heartbeat.interval.ms` is shortened to that. */
export const heartbeatsPerTimeoutMin = 3;
/** The maximum pause before a heartbeat that reached no leader is repeated, in milliseconds. */
export const heartbeatRetryMs = 250;
/** Milliseconds by which the response to a heartbeat may be late. Above: other brokers may lead the partitions, and idle readers search for them. */
export const heartbeatLateMsMax = 2500;
/** Heartbeats without a response. At the limit, no further one is sent. */
export const heartbeatsInFlightMax = 4;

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

/** If the follower of a throttled move reads nothing for longer, the records of that time count as backlog, so that its return causes no burst. */
export const movePauseMsMax = 10_000;
/** Logs that a report to the balancer examines in one turn of the event loop. */
export const logsReportedPerTurnMax = 4_000;
/** The reads for a move of the balancer are so small that its rate allows this many in a second. */
export const moveReadsPerSecondMin = 10;
/** Milliseconds of delay that a move of the balancer makes up for. */
export const moveThrottleSlackMs = 50;
/** Milliseconds between two checks of the in-sync replicas. */
export const isrCheckMs = 500;
/** Milliseconds between two checks of whether the followers have the records of a leader that hands over. */
export const handOverCheckMs = 20;
/**
 * Milliseconds that a stopping leader waits for all in-sync replicas to catch up. Then replicas that are missing acknowledged records leave
 * the ISR, provided that another replica has those records.
 */
export const stopAwaitsAllMsMax = 4_000;
/** Milliseconds that a stopping leader waits for any follower. Then it logs the partitions whose records with acks=1 may be lost, and stops. */
export const stopAwaitsAnyMsMax = 8_000;
/** Partitions that this warning names. The others are only counted. */
export const unreplicatedShownMax = 20;
/** Milliseconds without a connection after which a follower leaves the in-sync replicas. */
export const replicaAbsenceMsMax = 5_000;
/** Damaged replicas that a broker withdraws at the same time. The others wait. */
export const withdrawalsMax = 16;
/** Milliseconds before a replica is copied or verified once more, so that a bad disk does not keep the leader and the volume busy. */
export const repairPauseMs = 60_000;
/** Milliseconds for which `ottla doctor` shows repaired damage: three days. */
export const repairShownMs: number = 3 * 24 * 60 * 60 * 1000;

/**
 * Produce and fetch requests that can be waiting on one broker, even if it has memory for more. Above this limit,
 * produce requests are rejected with a retriable error.
 */
export const parkedRequestsMax = 100_000;
/**
 * The share of the waiting requests that may be fetches. Beyond it, a fetch completes immediately, and its connection
 * is not read for `unparkedFetchPauseMs`.
 */
export const parkedFetchesShare = 0.9;

/**
 * Files of each kind in which a replica keeps records that its leader does not have. At the limit, a replica that would have to set aside
 * committed records stops replicating. For other records, it replaces the oldest file.
 */
export const setAsideFilesMax = 8;
/** Milliseconds for which a process keeps set-aside records if nothing indicates that they were committed. */
export const unconfirmedKeptMs = 86_400_000;
/** Milliseconds until a broker notices that such a file was removed. */
export const setAsideCheckMs = 5_000;
/** Bytes of one read while records are set aside. */
export const setAsideReadBytes = 1_048_576;
/** Files with unconfirmed records that `doctor` names, the newest ones. A crash under load leaves one for each partition. */
export const unconfirmedShownMax = 5;

/** Topics with configs of their own whose resolved configs a broker keeps. Above: they are resolved again. */
export const resolvedConfigsMax = 1_000;

/**
 * A broker that writes records advances the mark of its directory after this many session timeouts, by default every 54 s. A snapshot of a
 * running broker that is reverted sooner resembles a crash.
 */
export const sessionTimeoutsPerMark = 6;
