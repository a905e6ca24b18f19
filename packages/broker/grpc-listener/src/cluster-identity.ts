/** The text by which a client recognizes its cluster. Clients only send it back, so its format and the comparison are both here. */
import { type MetadataImage, pairIdOf } from '@ottla/metadata-core';

/** "clusterId/bootstrapId/origin/era". Empty for a cluster that has not formed, and for a new standby; neither accepts records. */
export function identityOf(image: MetadataImage): string {
  const { clusterId, bootstrapId = '' } = image.cluster;
  const origin = pairIdOf(image) ?? clusterId;
  if (origin === '') return '';
  return [clusterId, bootstrapId, origin, image.standby?.era ?? 0].map(encodeURIComponent).join('/');
}

/** Undefined if this cluster is the one with the identity `known`, or continues it as its other site. */
export function whyClusterChanged(image: MetadataImage, known: string | undefined): string | undefined {
  if (known === undefined) return undefined;
  const own = identityOf(image);
  if (own === '' || own === known) return undefined;
  const [clusterId, bootstrapId, origin, era] = own.split('/');
  const [knownId, knownBootstrapId, knownOrigin, knownEra] = known.split('/');
  const isSamePair = pairIdOf(image) !== undefined && origin === knownOrigin;
  if (clusterId !== knownId)
    return isSamePair ? undefined : `this is cluster ${clusterId}, but the client has used cluster ${knownId} so far`;
  // An upgraded cluster gets its bootstrap id while clients run, and its nodes learn it one after another.
  if (bootstrapId === knownBootstrapId || bootstrapId === '' || knownBootstrapId === '') return undefined;
  // The replacement of a lost site may have its id, and has copied the data back after a promotion.
  if (isSamePair && Number(era) > Number(knownEra)) return undefined;
  return `cluster ${clusterId} was created again or restored since the client began to use it`;
}
