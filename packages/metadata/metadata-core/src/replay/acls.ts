import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';
import { aclKey } from '../state/acl.ts';

export function replayAclSet(image: MetadataImage, { acl, present }: RecordOf<'aclSet'>): MetadataImage {
  const key = aclKey(acl);
  if (!present) return { ...image, acls: image.acls.delete(key) };
  return image.acls.has(key) ? image : { ...image, acls: image.acls.set(key, acl) };
}
