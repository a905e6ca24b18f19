import type { BrokerEpoch, BrokerId, PartitionIndex, ProtocolOutcome, TopicId } from '@ottla/base';
import { flag, integer, list, object, oneOf, optional, orUndefined, type TypeOf, text, variant } from '../checks.ts';
import { brokerEndpoint, directoryMark, featureRange } from '../records/brokers.ts';
import type { SessionId } from '../state/session.ts';

/**
 * Registers a broker. The same incarnation on the same session gets the same epoch again, and may have new endpoints. A
 * new incarnation, or a new session, gets a new epoch, which fences all requests with the old one. While the session of
 * the old incarnation is open, another incarnation is refused with DUPLICATE_BROKER_REGISTRATION. A registration
 * without a session does not block another incarnation.
 */
export const RegisterBroker = variant('registerBroker', {
  brokerId: integer<BrokerId>(),
  /** 32 lower-case hexadecimal digits, new at every start of the process. */
  incarnationId: text(),
  endpoints: list(brokerEndpoint),
  rack: orUndefined(text()),
  /** Identifies the machine if it runs several brokers: the id of its first node. Default: this broker. */
  hostId: optional(integer<BrokerId>()),
  /** A broker that must recover its logs registers as fenced, and is unfenced later with `setBrokerState`. */
  fenced: flag(),
  /** The session of the registration. Without a session, the liveness of the broker is not checked. */
  sessionId: optional(integer<SessionId>()),
  /**
   * Whether the previous process of this broker stopped cleanly, so that all its records are on the disk. Default:
   * false. Then its replicas of topics with `flush.policy=os` may lack acknowledged records.
   */
  stoppedCleanly: optional(flag()),
  /**
   * The partitions whose log is missing on the disk of this broker or cannot be opened, although it was in sync or an eligible leader. Its
   * replicas of them lack all records. Default: none.
   */
  missingLogs: optional(list(object({ topicId: text<TopicId>(), partitions: list(integer<PartitionIndex>()) }))),
  /** The progress counter in its data directory. If it is below the last reported one, the directory is an old copy. Default: no check. */
  mark: optional(directoryMark),
  /** `log.flush.policy` in the settings of this node, for a metadata leader that does not read it from `features`. */
  flushPolicy: optional(oneOf('group', 'os')),
  /** The supported feature levels, and `electionFeatures`. Default: up to the current level of the cluster. */
  features: optional(list(featureRange)),
});
export type RegisterBroker = TypeOf<typeof RegisterBroker>;

export interface RegisterBrokerReply {
  readonly outcome: ProtocolOutcome;
  /** -1 if refused. */
  readonly brokerEpoch: BrokerEpoch;
}

/** Removes a registration permanently. Partitions keep their replicas. Other replicas become leaders where possible. */
export const UnregisterBroker = variant('unregisterBroker', { brokerId: integer<BrokerId>() });
export type UnregisterBroker = TypeOf<typeof UnregisterBroker>;

/**
 * Fences or unfences a broker, or starts its controlled shutdown. The broker then leads no partitions, and leaves the
 * ISR of partitions with other members.
 */
export const SetBrokerState = variant('setBrokerState', {
  brokerId: integer<BrokerId>(),
  brokerEpoch: integer<BrokerEpoch>(),
  fenced: flag(),
  shuttingDown: flag(),
});
export type SetBrokerState = TypeOf<typeof SetBrokerState>;

/** Reports the mark, a progress counter, that a broker has synced to its data directory. Its epoch must be that of the registration. */
export const ReportMark = variant('reportMark', { brokerId: integer<BrokerId>(), mark: directoryMark });
export type ReportMark = TypeOf<typeof ReportMark>;
