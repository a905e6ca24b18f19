/** Plans the initialisation of a cluster. */
import { ErrorCode, outcome, success } from '@ottla/base';
import type { InitialiseCluster } from '../features/cluster.ts';
import { metadataLevel } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';

export function planInitialiseCluster(image: MetadataImage, command: InitialiseCluster, context: PlanContext): Plan {
  const { clusterId } = command;
  const present = image.cluster.clusterId;
  if (clusterId === '' || clusterId.length > 64)
    return refuse(ErrorCode.INVALID_REQUEST, 'A cluster id has from 1 to 64 characters.');
  if (present === clusterId) return unchanged(success);
  if (present !== '')
    return refuse(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `This is the metadata of cluster ${present}, not of ${clusterId}; start the node on the directory of its own cluster.`,
    );
  const record = {
    kind: 'clusterInitialised',
    clusterId,
    metadataLevel,
    bootstrapId: context.randomTopicId(),
    balancesByDefault: true,
    replacesVotersByDefault: true,
  } as const;
  return accepted([record]);
}

function refuse(code: ErrorCode, sentence: string): Plan {
  return unchanged(outcome(code, sentence));
}
