/** The limits of the storage, transport, bootstrap and membership changes of Raft. */

/** Bytes of keys and values in one synced batch. One write is never split. The others follow in the next batch. */
export const batchBytesMax: number = 16 * 1024 * 1024;
/** Bytes of a local snapshot in one batch. Writes of the log come in between. */
export const snapshotBatchBytes: number = 1024 * 1024;
/** Entries that one batch deletes after a snapshot. The others follow in the next batches. */
export const entriesPerDeletionMax = 5_000;
/** Damaged or missing values that an error message about a damaged store names. The others are only counted. */
export const damagesNamedMax = 5;
/** Bytes of one text in a stored value. Above: the value is damaged. */
export const storedTextBytesMax = 8_192;

/** Milliseconds of a Raft tick. The election timeout is 11 to 19 ticks. */
export const tickMsDefault = 50;
/** An idle leader sends a heartbeat at every second tick. Heartbeats are most of the work of an idle cluster. */
export const idleTicksDefault = 1;
/** Ticks for which a follower sleeps at most while its heartbeats arrive in time. */
export const quietTicksMax = 5;
/** The share of its length by which a leader shortens a tick to reach a multiple of its pause. */
export const tickShortenedShareMax = 0.1;
/** Reads of clients that wait. Above: refused as `busy`. */
export const readsOpenMax = 20_000;

/**
 * Terms, indexes, rounds and message ids are lower than this number, which no cluster reaches. Messages with other
 * numbers are dropped, because counting could not continue after them.
 */
export const wireNumberEnd: number = 2 ** 48;
/** Bytes of messages in one frame to another node. One message is always sent. The others follow in the next frame. */
export const frameBytesMax: number = 1024 * 1024;
/**
 * Messages in the queue to another node. All reads of one turn fit. Above: the oldest are dropped, which Raft
 * tolerates.
 */
export const linkQueueMessagesMax = 16_384;
/** Bytes of messages in the queue to another node. Above: the oldest are dropped, but one remains. */
export const linkQueueBytesMax: number = 32 * 1024 * 1024;
/** Milliseconds before a node reconnects to another one. Each failure doubles them. */
export const reconnectMsMin = 50;
/** The longest wait in milliseconds before a node reconnects to another one. */
export const reconnectMsMax = 1_000;
/**
 * Refused connections in a row, at the address of the last open one, after which the process of another node has ended.
 * With the pauses in between, this takes up to 0.4 s.
 */
export const refusalsUntilDown = 3;
/** Milliseconds after which a node confirms received frames with one heartbeat. */
export const linkHeartbeatMs = 500;
/**
 * Milliseconds in which sent frames must be confirmed, or more if they are large (`linkBytesPerMsMin`). Above: the
 * stream is closed and opened again.
 */
export const linkSilenceMsMax = 3_000;
/**
 * The longest such time. It grows by `linkSilenceMsMax` with each successive stream that was closed for this reason, so that a node with
 * little processor time remains connected. The first confirmation in time resets it.
 */
export const linkSilenceMsMost = 12_000;
/**
 * The lowest throughput between two nodes, in bytes per millisecond. Below: a stream counts as broken while it sends a
 * large frame.
 */
export const linkBytesPerMsMin = 1_024;
/** Bytes of one frame between nodes. Above: the stream breaks. The largest proposal fits. */
export const peerMessageBytesMax: number = 48 * 1024 * 1024;
/** Streams of one connection from another node. Only the calls for its HTTP clients use more than one. */
export const peerStreamsPerConnectionMax = 100;
/** Connections at the peer port: five for each member of the largest cluster. Above: new ones are closed at once. */
export const peerConnectionsMax = 5_000;
/** Addresses that a node remembers from received messages. Above: the oldest is forgotten. */
export const announcedAddressesMax = 256;
/** Milliseconds for which the connection to a removed node stays open, so that the node learns of its removal. */
export const leavingMs = 2_000;
/** Milliseconds in which streams may end when the node stops. */
export const peerCloseGraceMs = 500;

/** Entries by which a learner may be behind the commit index when it becomes a voter. Above: the change waits. */
export const caughtUpEntries = 100;
/** Ticks without a message from a learner when it becomes a voter. Above: the change waits. */
export const caughtUpSilentTicks = 5;
/** Ticks without a message from a new learner. Above: the change is cancelled, and the learner is removed. */
export const learnerSilentTicksMax = 200;
/**
 * Milliseconds in which a new learner must receive more of the log. Above: the change is cancelled, and the learner is
 * removed.
 */
export const learnerStallMsMax = 15_000;
/**
 * Milliseconds for the removal of the learners of a cancelled change. Above: they remain learners, and the error
 * reports that.
 */
export const memberChangeUndoMsMax = 2_000;
/** Milliseconds between two checks of the progress of a membership change. */
export const membershipPollMs = 50;

/** Initial voters of a cluster, because each of them must respond before the bootstrap ends. Exceeding it is an error. More nodes can join later. */
export const initialVotersMax = 15;
/** Characters of the id of a data directory. Above: refused. */
export const directoryIdCharsMax = 64;
/**
 * The largest node id. Above: refused in settings and in membership changes, because other nodes drop messages with
 * such ids.
 */
export const nodeIdMax = 2_147_483_647;
/** Characters of the address of an initial voter. Above: refused. */
export const peerAddressCharsMax = 300;
/** Bootstrap requests that wait for the disk. Above: the sender is told to retry. */
export const bootstrapRequestsWaitingMax = 64;
