/** The rows of `ottla doctor` for the names of users and groups in tokens. */
import type { ResolvedSettings } from '@ottla/base';
import { anonymous, authorizerSettings, loginSettings, type NodeFinding, type TokenSettings } from '@ottla/broker';
import { hasUser, type MetadataImage } from '@ottla/metadata-core';
import { claimableUsersListedMax } from '../limits.ts';

export function tokenFindings(resolved: ResolvedSettings, image: MetadataImage): NodeFinding[] {
  const { issuers } = loginSettings(resolved);
  const { isEnforced, superUsers, superGroups = [] } = authorizerSettings(resolved);
  if (!isEnforced) return [];
  const principals = [...superGroups, ...[...image.acls.values()].map(({ principal }) => principal)];
  // An issuer without a prefix cannot use the prefix of another one.
  const local = new Set(
    [...superUsers].filter(
      (user) => !issuers.some(({ userPrefix }) => userPrefix !== '' && user.startsWith(userPrefix)),
    ),
  );
  return [
    ...issuers.flatMap((issuer) => claimableUsers(issuer, issuers, local, image)),
    ...emptyGroups(issuers, principals),
  ];
}

/** A rule for `Group:ops` has no effect if the group arrives as `sso:ops`, or if this node reads no groups. */
function emptyGroups(issuers: readonly TokenSettings[], principals: readonly string[]): NodeFinding[] {
  const prefixes = issuers
    .filter(({ groupClaims }) => groupClaims.length > 0)
    .map(({ userPrefix }) => `Group:${userPrefix}`);
  const empty = [...new Set(principals)].filter(
    (name) => name.startsWith('Group:') && !prefixes.some((prefix) => name.startsWith(prefix)),
  );
  if (empty.length === 0) return [];
  const rest = empty.length > 1 ? ` and ${empty.length - 1} more` : '';
  return [
    {
      level: 'warning',
      check: 'token groups',
      found: `the rules for ${empty[0]}${rest} have no effect, because no token can have such a group`,
      remedy:
        prefixes.length === 0
          ? 'restart each node with sasl.oauthbearer.groups.claim.names, or revoke the rules'
          : `replace them with rules for ${prefixes.map((prefix) => `${prefix}NAME`).join(' or ')}`,
    },
  ];
}

/** A token cannot name a user who has a password. But a super user without one may not be meant to come from the issuer. */
function claimableUsers(
  tokens: TokenSettings,
  issuers: readonly TokenSettings[],
  superUsers: ReadonlySet<string>,
  image: MetadataImage,
): NodeFinding[] {
  const { issuer, userClaim, userPrefix } = tokens;
  const users = [...superUsers].filter((user) => user !== anonymous.name && !hasUser(image, user));
  if (userPrefix !== '' || users.length === 0) return [];
  const listed = users.slice(0, claimableUsersListedMax).join(', ');
  const rest = users.length > claimableUsersListedMax ? ` and ${users.length - claimableUsersListedMax} more` : '';
  return [
    {
      level: 'warning',
      check: 'token names',
      found: `by its claim "${userClaim}", a token from ${issuer} can log in as the super user ${listed}${rest}`,
      remedy: prefixAdvice(tokens, issuers),
    },
  ];
}

/** A prefix renames the issuer's users and groups, and makes `email` need `email_verified`. The advice must lock nobody out. */
function prefixAdvice({ userClaim, groupClaims }: TokenSettings, issuers: readonly TokenSettings[]): string {
  let prefix = 'sso:';
  const isTaken = ({ userPrefix }: TokenSettings): boolean => userPrefix.startsWith(prefix);
  for (let number = 2; issuers.some(isTaken); number += 1) prefix = `sso${number}:`;
  const principals = `User:${prefix}NAME${groupClaims.length > 0 ? ` and Group:${prefix}NAME` : ''}`;
  const steps = `copy the issuer's entries in ACLs and super.users to ${principals}; then restart each node with sasl.oauthbearer.user.prefix=${prefix}`;
  if (userClaim !== 'email') return steps;
  return `a prefix rejects e-mail addresses without "email_verified": true, such as those from Entra, Okta and Authentik. With such an issuer, take NAME from the claim preferred_username, and add sasl.oauthbearer.sub.claim.name=preferred_username to the restart. With any issuer, ${steps}`;
}
