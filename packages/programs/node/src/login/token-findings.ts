/** The row of `ottla doctor` for an issuer whose users could take the names, and so the permissions, of local ones. */
import type { ResolvedSettings } from '@ottla/base';
import { authorizerSettings, loginSettings, type NodeFinding } from '@ottla/broker';
import type { MetadataImage } from '@ottla/metadata-core';
import { claimableUsersListedMax } from '../limits.ts';

export function tokenFindings(resolved: ResolvedSettings, { credentials }: MetadataImage): NodeFinding[] {
  const { tokens } = loginSettings(resolved);
  const { isEnforced, superUsers } = authorizerSettings(resolved);
  if (tokens === undefined || !isEnforced) return [];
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
