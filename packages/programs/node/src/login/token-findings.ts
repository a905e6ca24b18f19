/** The rows of `ottla doctor` for the names of users and groups in tokens. */
import type { ResolvedSettings } from '@ottla/base';
import { authorizerSettings, loginSettings, type NodeFinding, type TokenSettings } from '@ottla/broker';
import type { MetadataImage } from '@ottla/metadata-core';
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
  return [...issuers.flatMap((issuer) => claimableUsers(issuer, local, image)), ...emptyGroups(issuers, principals)];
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

/** The issuer's users could take the names, and so the permissions, of these local ones. */
function claimableUsers(
  tokens: TokenSettings,
  superUsers: ReadonlySet<string>,
  { credentials }: MetadataImage,
): NodeFinding[] {
  const { issuer, userClaim, userPrefix } = tokens;
  const withPassword = [...credentials.values()].map(({ user }) => user).filter((user) => user.startsWith(userPrefix));
  // A super user with the prefix is meant to come from the issuer.
  const users = [...new Set([...(userPrefix === '' ? superUsers : []), ...withPassword])];
  if (users.length === 0) return [];
  const listed = users
    .slice(0, claimableUsersListedMax)
    .map((user) => (superUsers.has(user) ? `${user} (super user)` : user));
  const rest = users.length > listed.length ? ` and ${users.length - listed.length} more` : '';
  return [
    {
      level: 'warning',
      check: 'token names',
      found: `by its claim "${userClaim}", a token from ${issuer} can log in as ${listed.join(', ')}${rest}`,
      remedy:
        "grant the issuer's users their permissions as sso:NAME, in ACLs and super.users; then restart each node with sasl.oauthbearer.user.prefix=sso:",
    },
  ];
}
