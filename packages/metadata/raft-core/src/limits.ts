/** The limits of Raft. `RaftOptions.limits` can replace them. */

/** The shortest election timeout in ticks. Each timeout is a random number between this and twice this. */
export const electionTicksDefault = 10;
/**
 * Ticks until the first voter campaigns after its leader seems to have ended. In this time, the other voters notice it
 * too. Otherwise they would refuse the pre-vote.
 */
export const suspicionTicks = 2;
/** Ticks until the next voter campaigns, if the one before it was not elected. */
export const campaignSpacingTicks = 3;
/** Ticks between two heartbeats of a leader. */
export const heartbeatTicksDefault = 1;
/**
 * Election timeouts for which the leader's disk may confirm nothing while followers have more of the log. Above: the
 * leader transfers the leadership, because it can commit entries but cannot apply them.
 */
export const diskStallTimeoutsMax = 6;
/**
 * Bytes of one proposal. Above: refused as `tooLarge`. Heartbeats wait while an entry is sent, and at 100 Mbit/s this
 * takes less than an election timeout.
 */
export const proposalBytesMax: number = 8 * 1024 * 1024;
/**
 * Bytes of a leader's entries that are not committed, not on its own disk, or not applied. Above: refused as `busy`.
 * One entry is always accepted.
 */
export const openBytesMax: number = 64 * 1024 * 1024;
/** A leader's entries that are not committed, not on its own disk, or not applied. Above: refused as `busy`. */
export const openEntriesMax = 10_000;
/**
 * Messages that wait for the disk. Above: new ones are dropped, which Raft tolerates, so that a stalled disk does not
 * fill the memory.
 */
export const heldMessagesMax = 10_000;
/** Bytes of entries in one append message. One entry is always sent. The others follow in the next message. */
export const appendBytesMax: number = 1024 * 1024;
/** Append messages in flight to one follower. At the limit, the leader waits for a response. */
export const appendsInFlightMax = 64;
/** Bytes of entries in flight to one follower. At the limit, the leader waits for a response. */
export const appendBytesInFlightMax: number = 8 * 1024 * 1024;
/** Entries that are applied in one turn. The others follow in the next turn. */
export const applyingEntriesMax = 1_000;
/** Bytes of entries that are applied in one turn. One entry is always applied. */
export const applyingBytesMax: number = 8 * 1024 * 1024;
/** Reads that wait for their index, at the leader or at a follower. Above: refused as `busy`. */
export const readsWaitingMax = 10_000;
/** Bytes of one chunk of a snapshot. */
export const snapshotChunkBytes: number = 256 * 1024;
/** Chunks in flight to one follower. The leader sends the next one after a confirmation. */
export const snapshotChunksInFlightMax = 4;
/** Entries before a snapshot that stay in the log, so that a slow follower does not need the snapshot. */
export const retainedEntries = 5_000;
/**
 * Bytes of these entries. Above: the oldest are removed, and followers that need them get the snapshot. A node uses a share
 * of `memory.max.bytes` instead.
 */
export const retainedBytesMax: number = 16 * 1024 * 1024;
/**
 * Cluster members, including learners, so every broker counts. Below feature level 10, the limit is 100. Above this
 * limit, the change is rejected as `invalid`. The leader sends each entry and each heartbeat to all of them.
 */
export const membersMax = 1_000;
/** Characters of a member's label. Above: the change is refused as `invalid`. */
export const labelCharsMax = 1_024;
/** Bytes that an entry counts in addition to its payload. */
export const entryOverheadBytes = 64;

/**
 * The terms of one generation. Those of generation 2^31 are still below the 2^48 that the transport accepts. A log with more elections
 * uses the terms of the next generation, and only checksums then tell it from a copy that was restored with that number.
 */
export const termsPerGeneration: number = 100_000;
