import type { BrokerEpoch, BrokerId, ProducerId, ProtocolOutcome } from '@ottla/base';
import { integer, type TypeOf, variant } from '../checks.ts';

/** A broker requests a block of producer ids. The ids of a block are never allocated again. */
export const AllocateProducerIds = variant('allocateProducerIds', {
  brokerId: integer<BrokerId>(),
  brokerEpoch: integer<BrokerEpoch>(),
});
export type AllocateProducerIds = TypeOf<typeof AllocateProducerIds>;

export interface AllocateProducerIdsReply {
  readonly outcome: ProtocolOutcome;
  /** -1 if refused. */
  readonly firstProducerId: ProducerId;
  /** 0 if refused. */
  readonly count: number;
}
