/** The records of broker registrations, and of changes to all partitions that one broker leads. */
import type { BrokerEpoch, BrokerId } from '@ottla/base';
import {
  flag,
  indexIn,
  number,
  numberOrNone,
  optional,
  orUndefined,
  recordKind,
  repeated,
  struct,
  text,
  textOrUndefined,
} from '../encoding/fields.ts';
import type { FeatureRange } from '../features/feature.ts';
import type { BrokerEndpoint, BrokerRegistration, DirectoryMark } from '../state/broker.ts';
import type { SessionId } from '../state/session.ts';

export const brokerEndpoint = struct<BrokerEndpoint>({
  name: text(1),
  host: text(2),
  port: number(3),
  securityProtocol: indexIn(
    4,
    ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    'A broker endpoint has a security protocol',
  ),
});

export const featureRange = struct<FeatureRange>({ name: text(1), min: number(2), max: number(3) });

export const directoryMark = struct<DirectoryMark>({ brokerEpoch: numberOrNone(11), count: number(12) });

export const brokerKinds = {
  /** Adds or replaces a broker registration. */
  brokerRegistered: recordKind(2, {
    broker: struct<BrokerRegistration>({
      id: number(1),
      epoch: number(2),
      incarnationId: text(3),
      rack: textOrUndefined(4),
      fenced: flag(5),
      shuttingDown: flag(6),
      endpoints: repeated(7, brokerEndpoint),
      sessionId: orUndefined(number<SessionId>(8)),
      features: repeated(9, featureRange),
      hostId: optional(numberOrNone<BrokerId>(10), (hostId) => hostId < 0),
      mark: optional(directoryMark, (mark) => mark.brokerEpoch < 0),
    }),
  }),

  brokerUnregistered: recordKind(3, { brokerId: number<BrokerId>(1), brokerEpoch: number<BrokerEpoch>(2) }),

  /** All later registrations get this epoch or a higher one. Only in snapshots. */
  brokerEpochsReserved: recordKind(10, { nextBrokerEpoch: number<BrokerEpoch>(1) }),

  /**
   * Starts a new leader epoch in every partition that this broker leads. Its process has restarted, and may have lost
   * data that was not yet synced to disk. There is one record, whatever the number of partitions.
   */
  leadershipsRenewed: recordKind(4, { brokerId: number<BrokerId>(1) }),

  /**
   * Removes the leader of every partition that this broker leads as the only member of the ISR. There is one record,
   * whatever the number of partitions, so that a broker with very many partitions can be fenced.
   */
  leadershipsSuspended: recordKind(23, { brokerId: number<BrokerId>(1) }),

  /** Makes this broker the leader of every partition that has no leader and whose ISR contains only this broker. */
  leadershipsResumed: recordKind(24, { brokerId: number<BrokerId>(1) }),
};
