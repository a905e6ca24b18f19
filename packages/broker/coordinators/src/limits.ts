/** The bounds of this package, each with its effect. */

/** Characters of a group id. A longer one is rejected with INVALID_GROUP_ID. */
export const groupIdCharsMax = 1_024;

/**
 * Groups of one coordinator without a stored record, because their clients have not joined yet. Beyond it, the oldest one
 * is dropped, and its clients begin again.
 */
export const unstoredGroupsMax = 1_000;

/**
 * Members of a group, including those that have requested a member id but not joined yet. Additional ones are rejected
 * with GROUP_MAX_SIZE_REACHED. `group.max.size` can only lower it.
 */
export const groupMembersMax = 10_000;

/**
 * Bytes of the subscriptions and assignments of all members of a group together. They are stored in one record. A member or an assignment
 * beyond that is rejected with GROUP_MAX_SIZE_REACHED.
 */
export const groupBytesMax = 8_388_608;

/** Characters of the client id that a member id begins with. The rest is left out. */
export const memberIdPrefixCharsMax = 255;

/**
 * For how long the first generation of an empty group waits for clients that have received a member id and not joined
 * yet, in milliseconds. Consumers that are started together then share one generation.
 */
export const firstJoinWaitMsMax = 3_000;

/**
 * Milliseconds within which a client must join with the member id that it has received. Until then a rebalance waits for
 * it. Afterwards the client gets UNKNOWN_MEMBER_ID, and asks for another id.
 */
export const pendingMemberMsMax = 10_000;

/**
 * For how long a new member may wait in its first JoinGroup request, in milliseconds. After that it is removed, because
 * its client has probably disconnected.
 */
export const newMemberJoinMsMax = 300_000;

/**
 * If a timer fires later than this, in milliseconds, the process was suspended. The members could not send heartbeats
 * either, so their sessions are extended by that time.
 */
export const lateTimerMsMin = 2_000;

/** Offsets that one step of the expiry examines, so that other work is not delayed. */
export const offsetsExaminedPerStepMax = 5_000;

/** Bytes of the buffer that small records share. Half of it is for records that are larger than usual. */
export const sharedBufferBytes = 16_384;

/**
 * How often the uniform assignor balances the topics of members with different subscriptions. With very many different
 * subscriptions, some members may get more partitions than others afterwards.
 */
export const balanceRoundsMax = 4;

/**
 * Total characters in the topic names that a member with server-side assignment subscribes to. A larger subscription is
 * rejected.
 */
export const subscribedCharsMax = 1_048_576;

/** Characters of a regular expression for topics. A longer one is rejected with INVALID_REGULAR_EXPRESSION. */
export const expressionCharsMax = 1_024;

/** States of the automaton of a regular expression. A larger one is refused with INVALID_REGULAR_EXPRESSION. */
export const expressionSizeMax = 2_000;

/**
 * Steps allowed for matching a regular expression against all topic names. This many steps take about 20 ms. An
 * expression that needs more is rejected with INVALID_REGULAR_EXPRESSION. If it exceeds the limit only later, because
 * of new topics, it keeps the topics that it already matched.
 */
export const expressionWorkMax = 1_000_000;

/** The estimated bytes of a group, without its id, members and offsets. */
export const groupBytes = 1_500;

/** The estimated bytes of a member, without its subscription. */
export const memberBytes = 1_500;

/** The estimated bytes of a topic name in a subscription, of a member id that waits, or of a protocol, without text. */
export const nameBytes = 120;

/** The estimated bytes of a topic in the target assignment of a member, without its partitions. */
export const targetTopicBytes = 300;

/** The estimated bytes of a partition in a target assignment. */
export const targetPartitionBytes = 30;

/** The estimated bytes of a topic whose partitions a member owns, with the index of owners and the member's report. */
export const ownedTopicBytes = 700;

/** The estimated bytes of a partition that a member owns, with the index of owners and the member's report. */
export const ownedPartitionBytes = 100;

/**
 * When groups use this multiple of the node's memory for groups, existing groups cannot grow either. New members, larger subscriptions and
 * more partitions are rejected with GROUP_MAX_SIZE_REACHED, and first commits with INVALID_COMMIT_OFFSET_SIZE.
 */
export const groupGrowthFactorMax = 1.25;

/**
 * When groups use this multiple of the node's memory for groups, a coordinator loads groups without their members. The members must join
 * again. Committed offsets are always loaded.
 */
export const groupLoadFactorMax = 1.5;

/**
 * Bytes that the subscription or the assignment of a classic member may reach although groups cannot grow. Both vary from
 * one rebalance to the next.
 */
export const smallMemberBytesMax = 4_096;

/** Topics and partitions that a member may report beyond those that it owns. A longer report is not kept. */
export const reportedSurplusMax = 100;

/** The estimated bytes of a committed offset, without its text. */
export const committedOffsetBytes = 250;

/** Characters of a transactional id. A longer one is rejected with INVALID_REQUEST. */
export const transactionalIdCharsMax = 1_024;

/**
 * Milliseconds that a request waits for the markers of the previous transaction. Then it gets CONCURRENT_TRANSACTIONS,
 * and the producer sends it again.
 */
export const markerWaitMsMax = 1_000;

/** Requests of one transactional id that wait for markers. Further ones get CONCURRENT_TRANSACTIONS. */
export const markerWaitersMax = 64;

/** Milliseconds until the abort of a timed-out transaction is tried again, if it needs a producer id and there is none. */
export const abortRetryMs = 1_000;

/**
 * The share of the memory for transactions up to which new transactional ids are accepted. Above it they are refused
 * with POLICY_VIOLATION. The rest is for the partitions of open transactions.
 */
export const newTransactionalIdsShare = 0.75;

/**
 * Milliseconds after which an unused id of `client.transaction` expires, unless `transactional.id.expiration.ms` is shorter. A client that
 * is still running takes a new id.
 */
export const pooledIdExpirationMs = 3_600_000;

/** The share of the memory for transactions above which each new transactional id evicts the oldest unused ids of `client.transaction`. */
export const evictionShare = 0.5;

/**
 * Milliseconds after its last use during which an id of `client.transaction` is never evicted. If such ids fill the memory for transactions,
 * new producers wait.
 */
export const evictionIdleMsMin = 15_000;

/** Ids that one new id evicts. With more than one, the memory returns to `evictionShare` after a burst. */
export const evictionsPerIdMax = 2;

/** Milliseconds between two checks of a coordinator whether the other coordinators of its node need the memory of its unused ids. */
export const evictionCheckMs = 5_000;

/** Such a check evicts ids above this share of the memory for transactions. */
export const evictionCheckShare = 0.7;

/** Ids that one such check evicts, so that other work is not delayed. */
export const evictionsPerCheckMax = 2_000;

/** The estimated bytes of a transactional id, without its text and its partitions. */
export const transactionBytes = 800;

/** The estimated bytes of a topic in a transaction, without its name and its partitions. */
export const transactionTopicBytes = 300;

/** The estimated bytes of a partition in a transaction. */
export const transactionPartitionBytes = 100;

/** Topics that one share group member can subscribe to. Exceeding it fails with INVALID_REQUEST. */
export const shareTopicsMax = 2_000;
/** Characters of a share group member's id, client id, rack and topic names. Exceeding it fails with INVALID_REQUEST. */
export const shareMemberCharsMax = 255;
/** The estimated memory of a member, topic or page of a share group, without its texts and bytes. */
export const shareEntryBytes = 300;
/** The estimated memory of the pages in one reply to a load. The leader asks again for the others. */
export const shareLoadBytesMax: number = 2 * 1024 * 1024;

/**
 * The share of the memory for groups that the stored records of queues may use. Above it, the large queues on this
 * coordinator stop delivering new records, and report this.
 */
export const sharePagesShare = 0.5;

/** How often the expiry of a transactional id is tried again while the clock may be wrong. */
export const pausedExpiryRetryMs = 60_000;
/** Milliseconds after which a link stores an unchanged offset again, so that it does not expire before the source's. */
export const mirroredOffsetRenewalMs = 3_600_000;

/** The expired offsets of a group that its line in the log lists. Further ones are counted. */
export const expiredOffsetsLoggedMax = 100;
