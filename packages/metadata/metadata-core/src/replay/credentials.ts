import type { MetadataImage } from '../image.ts';
import type { CredentialDeleted, CredentialSet } from '../records/credentials.ts';
import { credentialKey, firstUser } from '../state/credential.ts';

export function replayCredentialSet(image: MetadataImage, { credential }: CredentialSet): MetadataImage {
  return { ...image, credentials: image.credentials.set(credentialKey(credential), credential) };
}

export function replayCredentialDeleted(image: MetadataImage, record: CredentialDeleted): MetadataImage {
  const cluster = record.user === firstUser ? { ...image.cluster, wasFirstUserDeleted: true as const } : image.cluster;
  return { ...image, cluster, credentials: image.credentials.delete(credentialKey(record)) };
}
