import type { Admission } from '@ottla/admission';
import type { BrokerId, Platform } from '@ottla/base';
import type { MetadataAccess, NodeDefaults } from '@ottla/metadata-core';
import type { PartitionTable, Purgatory, Readiness } from '@ottla/partitions';

/** The parts of a broker that many services use. */
interface BrokerParts extends Platform {
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly defaults: NodeDefaults;
  readonly partitions: PartitionTable;
  readonly admission: Admission;
  readonly readiness: Readiness;
  readonly waiting: Purgatory;
}

/** The parts with these names. A service declares those that it uses, so that a test need not build the others. */
export type ServiceContext<Name extends keyof BrokerParts> = Pick<BrokerParts, Name>;
