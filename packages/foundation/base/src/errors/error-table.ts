/**
 * The table of protocol errors: for each code, whether a retry can help, and a sentence for people. These are values in
 * responses, neither exceptions nor bugs.
 */
import { ErrorCode, type ErrorName } from './error-code.ts';

/**
 * What a client can do. `final`: nothing, except to change the request. `retry`: repeat the request after a pause.
 * `refresh`: update the metadata and then repeat the request.
 */
export type ErrorRemedy = 'final' | 'retry' | 'refresh';

/** The description of a code. */
export interface ErrorDescription {
  readonly name: ErrorName;
  readonly code: ErrorCode;
  /** Whether the same request can succeed later. */
  readonly retriable: boolean;
  /** Whether the client's metadata is probably out of date. Implies `retriable`. */
  readonly refreshMetadata: boolean;
  /** What happened and, if possible, what to do. */
  readonly sentence: string;
}

const rows: Readonly<Record<ErrorName, readonly [remedy: ErrorRemedy, sentence: string]>> = {
  UNKNOWN_SERVER_ERROR: ['final', 'The server had an unexpected error; see its log.'],
  NONE: ['final', 'Success.'],
  OFFSET_OUT_OF_RANGE: [
    'final',
    "The offset is outside the partition's log; request the earliest and latest offsets to find the valid range.",
  ],
  CORRUPT_MESSAGE: ['retry', 'The batch has a wrong checksum or an invalid format.'],
  UNKNOWN_TOPIC_OR_PARTITION: ['refresh', 'The topic or partition does not exist; check the name, or create it.'],
  INVALID_FETCH_SIZE: ['final', 'The requested fetch size is invalid.'],
  LEADER_NOT_AVAILABLE: ['refresh', 'The partition has no leader now; try again shortly.'],
  NOT_LEADER_OR_FOLLOWER: [
    'refresh',
    'This broker is not the leader of the partition, or not a replica of it; refresh the metadata.',
  ],
  REQUEST_TIMED_OUT: ['retry', 'The request timed out; whether it took effect is unknown.'],
  BROKER_NOT_AVAILABLE: ['final', 'The broker is not available.'],
  REPLICA_NOT_AVAILABLE: ['refresh', 'This replica cannot serve the partition yet.'],
  MESSAGE_TOO_LARGE: [
    'final',
    "The batch is larger than the topic's max.message.bytes; send smaller batches or raise that limit.",
  ],
  STALE_CONTROLLER_EPOCH: ['final', 'The request comes from a metadata leader with an old epoch.'],
  OFFSET_METADATA_TOO_LARGE: ['final', 'The metadata string committed with an offset is too long.'],
  NETWORK_EXCEPTION: [
    'refresh',
    'The connection was lost before the response arrived; whether the request took effect is unknown.',
  ],
  COORDINATOR_LOAD_IN_PROGRESS: ['retry', 'The coordinator is still loading its state; try again shortly.'],
  COORDINATOR_NOT_AVAILABLE: ['retry', 'The coordinator is not available now; try again shortly.'],
  NOT_COORDINATOR: [
    'retry',
    'This broker is not the coordinator of the group or transaction; look up the coordinator again.',
  ],
  INVALID_TOPIC_EXCEPTION: ['final', 'The topic name is invalid, or this use of the topic is not allowed.'],
  RECORD_LIST_TOO_LARGE: ['final', 'The batch is larger than a segment of the topic; send smaller batches.'],
  NOT_ENOUGH_REPLICAS: ['retry', 'Fewer replicas are in sync than min.insync.replicas requires; nothing was written.'],
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: [
    'retry',
    'The batch was written, but fewer replicas were in sync than min.insync.replicas requires; it may be lost.',
  ],
  INVALID_REQUIRED_ACKS: ['final', 'Acks must be -1, 0 or 1.'],
  ILLEGAL_GENERATION: ['final', 'The group has moved on to another generation; join it again.'],
  INCONSISTENT_GROUP_PROTOCOL: ['final', 'The member shares no protocol with the other members of the group.'],
  INVALID_GROUP_ID: ['final', 'The group id is invalid.'],
  UNKNOWN_MEMBER_ID: ['final', 'The member id is unknown to the coordinator; join the group again.'],
  INVALID_SESSION_TIMEOUT: ['final', 'The session timeout is outside the range that this broker allows.'],
  REBALANCE_IN_PROGRESS: ['final', 'The group is rebalancing; join it again.'],
  INVALID_COMMIT_OFFSET_SIZE: ['final', 'The offset commit is too large to be stored.'],
  TOPIC_AUTHORIZATION_FAILED: ['final', 'The principal is not authorized for this operation on the topic.'],
  GROUP_AUTHORIZATION_FAILED: ['final', 'The principal is not authorized for this operation on the group.'],
  CLUSTER_AUTHORIZATION_FAILED: ['final', 'The principal is not authorized for this operation on the cluster.'],
  INVALID_TIMESTAMP: ['final', "The timestamp of a record is too far from the broker's clock."],
  UNSUPPORTED_SASL_MECHANISM: ['final', 'The broker does not support this SASL mechanism.'],
  ILLEGAL_SASL_STATE: ['final', 'The request is not valid at this stage of authentication.'],
  UNSUPPORTED_VERSION: ['final', 'The broker does not support this version of the API.'],
  TOPIC_ALREADY_EXISTS: ['final', 'A topic with this name already exists.'],
  INVALID_PARTITIONS: ['final', 'The number of partitions is invalid.'],
  INVALID_REPLICATION_FACTOR: ['final', 'The replication factor is below 1 or above the number of available brokers.'],
  INVALID_REPLICA_ASSIGNMENT: ['final', 'The assignment of replicas to brokers is invalid.'],
  INVALID_CONFIG: ['final', 'A configuration value is unknown or out of range.'],
  NOT_CONTROLLER: ['retry', 'This node is not the leader of the metadata quorum; send the request to the leader.'],
  INVALID_REQUEST: ['final', 'The request is inconsistent or violates the protocol.'],
  UNSUPPORTED_FOR_MESSAGE_FORMAT: ['final', 'The format of the batch does not support this request.'],
  POLICY_VIOLATION: ['final', 'A limit or policy of this cluster does not allow the request.'],
  OUT_OF_ORDER_SEQUENCE_NUMBER: [
    'final',
    'The sequence number is out of order: an earlier batch of this producer is missing.',
  ],
  DUPLICATE_SEQUENCE_NUMBER: ['final', 'The batch is a duplicate whose original offset is no longer stored.'],
  INVALID_PRODUCER_EPOCH: [
    'final',
    'The producer epoch is out of date: this producer id is already in use with a newer epoch.',
  ],
  INVALID_TXN_STATE: ['final', 'The transaction is in a state that does not allow this step.'],
  INVALID_PRODUCER_ID_MAPPING: ['final', 'The producer id does not belong to this transactional id.'],
  INVALID_TRANSACTION_TIMEOUT: ['final', 'The transaction timeout is longer than transaction.max.timeout.ms allows.'],
  CONCURRENT_TRANSACTIONS: [
    'retry',
    'An earlier operation of the same transactional id is still in progress; try again shortly.',
  ],
  TRANSACTION_COORDINATOR_FENCED: ['final', 'The request comes from a transaction coordinator that was replaced.'],
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: ['final', 'The principal is not authorized to use this transactional id.'],
  SECURITY_DISABLED: ['final', 'Security is disabled, so the request has no effect.'],
  OPERATION_NOT_ATTEMPTED: [
    'final',
    'This operation was not attempted, because another one in the same request failed.',
  ],
  KAFKA_STORAGE_ERROR: ['refresh', 'The broker had a disk error during a read or write.'],
  LOG_DIR_NOT_FOUND: ['final', 'The broker does not have this log directory.'],
  SASL_AUTHENTICATION_FAILED: ['final', 'The credentials were not accepted.'],
  UNKNOWN_PRODUCER_ID: ['final', 'The broker has no state for this producer id.'],
  REASSIGNMENT_IN_PROGRESS: ['final', 'A reassignment of the partition is in progress; wait until it is complete.'],
  DELEGATION_TOKEN_AUTH_DISABLED: ['final', 'Delegation tokens are disabled.'],
  DELEGATION_TOKEN_NOT_FOUND: ['final', 'The delegation token does not exist.'],
  DELEGATION_TOKEN_OWNER_MISMATCH: [
    'final',
    'The principal is neither the owner of the token nor allowed to renew it.',
  ],
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: ['final', 'Delegation tokens cannot be requested over this connection.'],
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: ['final', 'The principal is not authorized for this operation on the token.'],
  DELEGATION_TOKEN_EXPIRED: ['final', 'The delegation token has expired.'],
  INVALID_PRINCIPAL_TYPE: ['final', 'The type of the principal is not supported.'],
  NON_EMPTY_GROUP: ['final', 'The group still has members.'],
  GROUP_ID_NOT_FOUND: ['final', 'The group does not exist.'],
  FETCH_SESSION_ID_NOT_FOUND: ['retry', 'The broker no longer has this fetch session; start a new one.'],
  INVALID_FETCH_SESSION_EPOCH: [
    'retry',
    'The epoch of the request does not match the fetch session; start a new session.',
  ],
  LISTENER_NOT_FOUND: ['refresh', 'The leader has no listener that matches the one that received the request.'],
  TOPIC_DELETION_DISABLED: ['final', 'Topic deletion is disabled on this cluster.'],
  FENCED_LEADER_EPOCH: [
    'refresh',
    "The leader epoch of the request is older than the partition's; refresh the metadata.",
  ],
  UNKNOWN_LEADER_EPOCH: ['refresh', 'The leader epoch of the request is newer than the one on this broker.'],
  UNSUPPORTED_COMPRESSION_TYPE: ['final', "The batch's compression codec is not supported here."],
  STALE_BROKER_EPOCH: ['final', 'The broker epoch in the request is out of date: the broker has registered again.'],
  OFFSET_NOT_AVAILABLE: ['retry', 'The new leader does not know its high watermark yet; try again shortly.'],
  MEMBER_ID_REQUIRED: ['final', 'Join again with the member id in this response.'],
  PREFERRED_LEADER_NOT_AVAILABLE: ['refresh', 'The preferred leader is not available now.'],
  GROUP_MAX_SIZE_REACHED: ['final', 'The group has reached its maximum number of members.'],
  FENCED_INSTANCE_ID: ['final', 'Another member has taken over this group.instance.id.'],
  ELIGIBLE_LEADERS_NOT_AVAILABLE: ['refresh', 'No available replica is eligible to become the leader.'],
  ELECTION_NOT_NEEDED: ['refresh', 'The partition already has the requested leader.'],
  NO_REASSIGNMENT_IN_PROGRESS: ['final', 'No reassignment of the partition is in progress.'],
  GROUP_SUBSCRIBED_TO_TOPIC: ['final', 'The group is subscribed to the topic, so its offsets cannot be deleted.'],
  INVALID_RECORD: ['final', 'A record violates a rule of its topic.'],
  UNSTABLE_OFFSET_COMMIT: ['retry', 'Offsets of an open transaction are pending; try again shortly.'],
  THROTTLING_QUOTA_EXCEEDED: ['retry', 'A quota is exceeded or a queue is full; slow down and try again.'],
  PRODUCER_FENCED: ['final', 'A newer producer uses the same transactional id.'],
  RESOURCE_NOT_FOUND: ['final', 'The request refers to a resource that does not exist.'],
  DUPLICATE_RESOURCE: ['final', 'The request lists the same resource twice.'],
  UNACCEPTABLE_CREDENTIAL: ['final', 'The credential is invalid.'],
  INCONSISTENT_VOTER_SET: ['final', 'The sender or the receiver is not one of the expected voters.'],
  INVALID_UPDATE_VERSION: ['final', 'The state has changed since the version given in the update.'],
  FEATURE_UPDATE_FAILED: ['final', 'The feature level could not be changed.'],
  PRINCIPAL_DESERIALIZATION_FAILURE: ['final', 'The forwarded principal could not be read.'],
  SNAPSHOT_NOT_FOUND: ['final', 'The snapshot does not exist.'],
  POSITION_OUT_OF_RANGE: ['final', 'The position is outside the snapshot.'],
  UNKNOWN_TOPIC_ID: ['refresh', 'No topic has this id; it may have been deleted.'],
  DUPLICATE_BROKER_REGISTRATION: ['final', 'Another running broker is registered with this id.'],
  BROKER_ID_NOT_REGISTERED: ['final', 'No broker is registered with this id.'],
  INCONSISTENT_TOPIC_ID: [
    'refresh',
    'The topic id in the request does not match the topic id of the log on this broker.',
  ],
  INCONSISTENT_CLUSTER_ID: ['final', 'The request is meant for another cluster.'],
  TRANSACTIONAL_ID_NOT_FOUND: ['final', 'The transactional id does not exist.'],
  FETCH_SESSION_TOPIC_ID_ERROR: ['retry', 'The fetch session mixes topic names and topic ids; start a new one.'],
  INELIGIBLE_REPLICA: [
    'final',
    'A replica in the requested ISR is fenced or shutting down, or has an old broker epoch.',
  ],
  NEW_LEADER_ELECTED: ['final', 'The change took effect, and the partition has a new leader.'],
  OFFSET_MOVED_TO_TIERED_STORAGE: ['final', 'The offset is in tiered storage.'],
  FENCED_MEMBER_EPOCH: ['final', "The member's epoch was fenced; give up its partitions and join again."],
  UNRELEASED_INSTANCE_ID: ['final', 'Another member still holds this group.instance.id.'],
  UNSUPPORTED_ASSIGNOR: ['final', 'The coordinator has no assignor with this name.'],
  STALE_MEMBER_EPOCH: ['final', "The member's epoch is out of date; send another heartbeat, then try again."],
  MISMATCHED_ENDPOINT_TYPE: ['final', 'The request was sent to the wrong kind of endpoint.'],
  UNSUPPORTED_ENDPOINT_TYPE: ['final', 'This kind of endpoint is not supported.'],
  UNKNOWN_CONTROLLER_ID: ['final', 'No metadata node has this id.'],
  UNKNOWN_SUBSCRIPTION_ID: ['final', 'The telemetry subscription is unknown or has changed.'],
  TELEMETRY_TOO_LARGE: ['final', 'The pushed telemetry is larger than allowed.'],
  INVALID_REGISTRATION: ['final', "The broker's registration is invalid."],
  TRANSACTION_ABORTABLE: ['final', 'This transaction failed and must be aborted; the producer itself can continue.'],
  INVALID_RECORD_STATE: ['final', 'The state of the record does not allow this acknowledgement.'],
  SHARE_SESSION_NOT_FOUND: ['retry', 'The broker no longer has this share session.'],
  INVALID_SHARE_SESSION_EPOCH: ['retry', 'The epoch of the request does not match the share session.'],
  FENCED_STATE_EPOCH: ['final', 'The share coordinator has a newer state epoch.'],
  INVALID_VOTER_KEY: ['final', 'The id and directory id of the voter do not match those of the receiver.'],
  DUPLICATE_VOTER: ['final', 'The voter is already in the voter set.'],
  VOTER_NOT_FOUND: ['final', 'The voter is not in the voter set.'],
  INVALID_REGULAR_EXPRESSION: ['final', 'The regular expression cannot be compiled.'],
  REBOOTSTRAP_REQUIRED: ['final', "The client's metadata is invalid; start again from the bootstrap servers."],
  STREAMS_INVALID_TOPOLOGY: ['final', 'The streams topology is not valid.'],
  STREAMS_INVALID_TOPOLOGY_EPOCH: ['final', 'The epoch of the streams topology is not valid.'],
  STREAMS_TOPOLOGY_FENCED: ['final', 'The epoch of the streams topology is out of date.'],
  SHARE_SESSION_LIMIT_REACHED: ['retry', 'The broker has reached its maximum number of share sessions.'],
};

const byCode: ReadonlyMap<number, ErrorDescription> = new Map(
  (Object.keys(rows) as ErrorName[]).map((name) => [ErrorCode[name], describe(name)]),
);

/** The description of a number from a response; undefined if it is unknown up to release 4.3. */
export function errorByCode(code: number): ErrorDescription | undefined {
  return byCode.get(code);
}

/** The description of a known code. */
export function describeError(code: ErrorCode): ErrorDescription {
  return byCode.get(code) ?? describe('UNKNOWN_SERVER_ERROR');
}

/** All descriptions in the order of their numbers, for generated documents. */
export function allErrors(): readonly ErrorDescription[] {
  return [...byCode.values()];
}

function describe(name: ErrorName): ErrorDescription {
  const [remedy, sentence] = rows[name];
  return {
    name,
    code: ErrorCode[name],
    retriable: remedy !== 'final',
    refreshMetadata: remedy === 'refresh',
    sentence,
  };
}
