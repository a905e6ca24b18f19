/** Replays the records about the cluster as a whole. */

import type { ProducerId } from '@ottla/base';
import { metadataFeature } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';

export function replayCluster(image: MetadataImage, record: RecordOf<'clusterInitialised'>): MetadataImage {
  const { clusterId, metadataLevel, bootstrapId, balancesByDefault, replacesVotersByDefault } = record;
  return {
    ...image,
    cluster: {
      clusterId,
      metadataLevel,
      ...(bootstrapId && { bootstrapId }),
      ...(balancesByDefault && { balancesByDefault }),
      ...(replacesVotersByDefault && { replacesVotersByDefault }),
    },
  };
}

/**
 * Sets a level. Levels of unknown features are kept, because a newer version may have written them. Ignored if the
 * cluster is not initialised, because it has no level then.
 */
export function replayFeatureLevel(
  image: MetadataImage,
  { name, level, bootstrapId }: RecordOf<'featureLevelSet'>,
): MetadataImage {
  if (name === metadataFeature && image.cluster.clusterId === '') return image;
  if (name === metadataFeature)
    return { ...image, cluster: { ...image.cluster, metadataLevel: level, ...(bootstrapId && { bootstrapId }) } };
  return { ...image, features: level === 0 ? image.features.delete(name) : image.features.set(name, level) };
}

export function replayProducerIds(image: MetadataImage, record: RecordOf<'producerIdsReserved'>): MetadataImage {
  return { ...image, nextProducerId: Math.max(image.nextProducerId, record.nextProducerId) as ProducerId };
}
