/** The parts of the admin client that moves of replicas use. */
import type { ClientPlatform } from '@ottla/client-core';
import type { Coordination } from '@ottla/coordination';
import type { ConfigAdmin } from '../config-admin.ts';
import type { QuorumAdmin } from '../quorum-admin.ts';
import type { ReplicaAdmin } from '../replica-admin.ts';
import type { TopicAdmin } from '../topic-admin.ts';

export interface MoveParts {
  readonly platform: ClientPlatform;
  readonly topics: TopicAdmin;
  readonly configs: ConfigAdmin;
  readonly quorum: QuorumAdmin;
  readonly replicas: ReplicaAdmin;
  /** The client for the keys of throttles, created at its first use. */
  readonly coordination: () => Coordination;
}
