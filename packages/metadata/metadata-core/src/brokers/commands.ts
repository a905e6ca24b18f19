import type { BrokerEpoch, BrokerId, ProtocolOutcome } from '@ottla/base';
import type { FeatureRange } from '../features/feature.ts';
import type { BrokerEndpoint, DirectoryMark, MissingLogs } from '../state/broker.ts';
import type { SessionId } from '../state/session.ts';

/**
 * Registers a broker. The same incarnation on the same session gets the same epoch again, and may have new endpoints. A
 * new incarnation, or a new session, gets a new epoch, which fences all requests with the old one. While the session of
 * the old incarnation is open, another incarnation is refused with DUPLICATE_BROKER_REGISTRATION. A registration
 * without a session does not block another incarnation.
 */
export interface RegisterBroker {
  readonly kind: 'registerBroker';
  readonly brokerId: BrokerId;
  /** 32 lower-case hexadecimal digits, new at every start of the process. */
  readonly incarnationId: string;
  readonly endpoints: readonly BrokerEndpoint[];
  readonly rack: string | undefined;
  /** The first node of its host. Default: this broker. */
  readonly hostId?: BrokerId;
  /** A broker that must recover its logs registers as fenced, and is unfenced later with `setBrokerState`. */
  readonly fenced: boolean;
  /** The session of the registration. Without a session, the liveness of the broker is not checked. */
  readonly sessionId?: SessionId;
  /**
   * Whether the previous process of this broker stopped cleanly, so that all its records are on the disk. Default:
   * false. Then its replicas of topics with `flush.policy=os` may lack acknowledged records.
   */
  readonly stoppedCleanly?: boolean;
  /**
   * The partitions whose log is missing on the disk of this broker or cannot be opened, although it was in sync or an eligible leader. Its
   * replicas of them lack all records. Default: none.
   */
  readonly missingLogs?: readonly MissingLogs[];
  /** The mark in its data directory. If it is behind the reported one, all its replicas may lack records. Default: no check. */
  readonly mark?: DirectoryMark;
  /** `log.flush.policy` in the settings of this node, for a metadata leader that does not read it from `features`. */
  readonly flushPolicy?: 'group' | 'os';
  /** The supported feature levels, and `electionFeatures`. Default: up to the current level of the cluster. */
  readonly features?: readonly FeatureRange[];
}

export interface RegisterBrokerReply {
  readonly outcome: ProtocolOutcome;
  /** -1 if refused. */
  readonly brokerEpoch: BrokerEpoch;
}

/** Removes a registration permanently. Partitions keep their replicas. Other replicas become leaders where possible. */
export interface UnregisterBroker {
  readonly kind: 'unregisterBroker';
  readonly brokerId: BrokerId;
}

export interface UnregisterBrokerReply {
  readonly outcome: ProtocolOutcome;
}

/**
 * Fences or unfences a broker, or starts its controlled shutdown. The broker then leads no partitions, and leaves the
 * ISR of partitions with other members.
 */
export interface SetBrokerState {
  readonly kind: 'setBrokerState';
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  readonly fenced: boolean;
  readonly shuttingDown: boolean;
}

export interface SetBrokerStateReply {
  readonly outcome: ProtocolOutcome;
}

/** Reports a mark that is durable in the data directory of a broker. The epoch of the mark must be that of the registration. */
export interface ReportMark {
  readonly kind: 'reportMark';
  readonly brokerId: BrokerId;
  readonly mark: DirectoryMark;
}

export interface ReportMarkReply {
  readonly outcome: ProtocolOutcome;
}
