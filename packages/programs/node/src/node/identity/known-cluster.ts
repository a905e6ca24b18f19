/** Keeps the bootstrap id and the addresses of other members in `node.json`. The next start needs them before it opens the metadata. */
import { messageOf, type Platform, SerialQueue } from '@ottla/base';
import type { MetadataService, QuorumLog } from '@ottla/metadata-service';
import { firstBrokerIdOf } from '../../settings/host-settings.ts';
import type { NodeAmongOthers } from '../not-ready-text.ts';
import { amendIdentity, type NodeIdentity } from './identity.ts';

interface RunningMetadata {
  readonly service: MetadataService;
  readonly log: QuorumLog;
  readonly self: NodeAmongOthers;
}

type ClusterFacts = Pick<NodeIdentity, 'bootstrapId' | 'peers'>;

/** Stores the facts now and after each change. The node must have caught up. Returns a function that ends the updates. */
export async function keepClusterKnown(
  { files, logger }: Pick<Platform, 'files' | 'logger'>,
  { directory, identity }: { readonly directory: string; readonly identity: NodeIdentity },
  made: RunningMetadata,
): Promise<() => Promise<void>> {
  const writes = new SerialQueue();
  let stored: ClusterFacts = identity;
  const store = async (): Promise<void> => {
    const current = currentFacts(made);
    if (current.bootstrapId === stored.bootstrapId && current.peers?.join() === stored.peers?.join()) return;
    try {
      await amendIdentity(files, directory, current);
      stored = current;
    } catch (error) {
      // A node with a full disk must still run, and its log has these facts too.
      logger.warn('node.peers_not_stored', { reason: messageOf(error) });
    }
  };
  await store();
  // A broker registers after it has become a member, and is unregistered after its removal.
  const unsubscribe = made.service.subscribe(({ brokers, cluster }) => {
    if (brokers.length > 0 || cluster !== undefined) void writes.run(store);
  });
  return () => {
    unsubscribe();
    return writes.run(() => Promise.resolve());
  };
}

/** The other voters, or one learner of the only voter. The brokers of its own host don't make a node part of a larger cluster. */
function currentFacts({ service, log, self }: RunningMetadata): ClusterFacts {
  const { bootstrapId } = service.image().cluster;
  const { voters, learners, labels } = log.node.membership;
  const host = self.hostId ?? self.nodeId;
  const addressesOf = (ids: typeof voters): readonly string[] =>
    ids
      .filter((id) => id !== self.nodeId && (firstBrokerIdOf(id) ?? id) !== host)
      .flatMap((id) => labels.get(id) ?? []);
  const peers = [addressesOf(voters), addressesOf(learners).slice(0, 1)].find(({ length }) => length > 0);
  return { bootstrapId, peers: bootstrapId === undefined ? undefined : peers };
}
