/** Finds the ACLs that match the filter of a describe or delete request. */
import type { MetadataImage } from '../image.ts';
import { type Acl, AclPattern, isKafkaResourceType, wildcard } from '../state/acl.ts';
import type { AclFilter } from './commands.ts';

/** A filter with a page: at most `limit` ACLs, from the one with the `aclKey` in `from` on. */
export interface AclQuery extends AclFilter {
  readonly from?: string;
  readonly limit?: number;
}

/** The ACLs that match, in the order of their keys. May read every ACL. */
export function findAcls(image: MetadataImage, query: AclQuery): Acl[] {
  const found: Acl[] = [];
  for (const [, acl] of image.acls.from(query.from ?? '')) {
    if (found.length === query.limit) break;
    if (fulfils(acl, query)) found.push(acl);
  }
  return found;
}

function fulfils(acl: Acl, filter: AclFilter): boolean {
  const { resourceType, principal, host, operation, permission } = filter;
  const isOfType = resourceType === 'kafka' ? isKafkaResourceType(acl.resourceType) : acl.resourceType === resourceType;
  if (resourceType !== undefined && !isOfType) return false;
  if (principal !== undefined && acl.principal !== principal) return false;
  if (host !== undefined && acl.host !== host) return false;
  if (operation !== undefined && acl.operation !== operation) return false;
  if (permission !== undefined && acl.permission !== permission) return false;
  return nameFulfils(acl, filter);
}

function nameFulfils(acl: Acl, { pattern, resourceName: name }: AclFilter): boolean {
  if (pattern !== 'match') {
    if (pattern !== undefined && acl.pattern !== pattern) return false;
    return name === undefined || acl.resourceName === name;
  }
  if (name === undefined) return true;
  if (acl.pattern === AclPattern.prefixed) return name.startsWith(acl.resourceName);
  return acl.resourceName === name || acl.resourceName === wildcard;
}
