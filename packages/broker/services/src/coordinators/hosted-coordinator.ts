import type { TopicId } from '@ottla/base';
import type { MetadataDelta } from '@ottla/metadata-core';

/** The coordinators of one kind on a broker, such as those of groups. The broker tells each kind the same events. */
export interface HostedCoordinator {
  /** The metadata has changed. */
  follow?(delta: MetadataDelta): void;
  /** Partitions of a topic were opened or removed on this node. */
  topicChanged(topicId: TopicId): void;
  /** The broker is stopping: requests must not wait any longer. */
  endWaits(): void;
  /** The partitions are closed. */
  close(): void;
}
