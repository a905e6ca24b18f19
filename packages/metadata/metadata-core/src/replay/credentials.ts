import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';
import { credentialKey, firstUser } from '../state/credential.ts';

export function replayCredentialSet(image: MetadataImage, { credential }: RecordOf<'credentialSet'>): MetadataImage {
  return { ...image, credentials: image.credentials.set(credentialKey(credential), credential) };
}

export function replayCredentialDeleted(image: MetadataImage, record: RecordOf<'credentialDeleted'>): MetadataImage {
  const cluster = record.user === firstUser ? { ...image.cluster, wasFirstUserDeleted: true as const } : image.cluster;
  return { ...image, cluster, credentials: image.credentials.delete(credentialKey(record)) };
}
