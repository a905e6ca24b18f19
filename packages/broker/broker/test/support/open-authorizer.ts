import { Authorizer } from '@ottla/admission';

/** The authorizer of a node that enforces no ACLs. */
export function openAuthorizer(): Authorizer {
  return new Authorizer({
    isEnforced: false,
    superUsers: new Set(),
    allowsWithoutAcls: false,
    refused: () => undefined,
  });
}
