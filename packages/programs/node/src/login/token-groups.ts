/** Reads the groups of a token. A list that may be incomplete is a fault, because a deny rule could be missed. Pure. */
import { nearestName } from '@ottla/base';
import type { TokenSettings } from '@ottla/broker';
import { loggedClaimCharsMax, tokenGroupsBytesMax } from '../limits.ts';

const claimSettings = { user: 'sasl.oauthbearer.sub.claim.name', groups: 'sasl.oauthbearer.groups.claim.names' };

/** Returns the groups, or a `fault` that continues the words "the token". A missing claim is no fault: Keycloak omits an empty one. */
export function groupsOf(
  claims: Readonly<Record<string, unknown>>,
  { groupClaims, userPrefix }: Pick<TokenSettings, 'groupClaims' | 'userPrefix'>,
): { readonly groups?: readonly string[]; readonly fault?: string } {
  if (groupClaims.length === 0) return {};
  const found = new Set<string>();
  for (const claim of groupClaims) {
    // Entra sends one of these in place of more than 200 groups.
    if (
      claimAt(claims['_claim_names'], claim) !== undefined ||
      (claim === 'groups' && String(claims['hasgroups']) === 'true')
    )
      return {
        fault: `has a link in place of its claim "${claim}"; let the issuer send only the groups of this application`,
      };
    const value = claimAt(claims, claim);
    const similar = value === undefined ? similarClaim(claims, claim, groupClaims) : undefined;
    if (similar !== undefined)
      return { fault: `has the claim "${similar}", but not "${claim}"; correct the name in ${claimSettings.groups}` };
    for (const name of [value ?? []].flat()) {
      if (typeof name !== 'string')
        return {
          fault: `has neither a text nor a list of texts in its claim "${claim}"; ${claimAdvice('groups', claims)}`,
        };
      if (name !== '') found.add(userPrefix + name);
    }
  }
  const groups = [...found];
  if (Buffer.byteLength(JSON.stringify(groups)) <= tokenGroupsBytesMax) return { groups };
  return {
    fault: `has more than ${tokenGroupsBytesMax} bytes of groups; let the issuer send only the groups of this application`,
  };
}

/** The end of a refusal for a token whose signature is valid. It has the names of the claims, and none of their values. */
export function claimAdvice(purpose: keyof typeof claimSettings, claims: object): string {
  const names = textClaimsOf(claims).join(', ').slice(0, loggedClaimCharsMax);
  return `set ${claimSettings[purpose]} to another of the token's claims: ${names}`;
}

/** Whether the claim is missing or lists nothing. */
export function isEmptyClaim(claims: object, claim: string): boolean {
  return [claimAt(claims, claim) ?? []].flat().every((name) => name === '');
}

/** A claim of which `claim` may be a misspelling. Only the last word may differ: `a.account.roles` is not similar to `a.ottla.roles`. */
function similarClaim(claims: object, claim: string, configured: readonly string[]): string | undefined {
  const start = claim.replace(/[\w-]*$/, '');
  const others = textClaimsOf(claims).filter((path) => path.startsWith(start) && !configured.includes(path));
  const word = nearestName(
    claim.slice(start.length),
    others.map((path) => path.slice(start.length)),
  );
  return word === undefined ? undefined : start + word;
}

/** The paths of the claims that could hold a user name or groups. */
export function textClaimsOf(claims: object): string[] {
  return Object.entries(claims).flatMap(([name, value]: [string, unknown]) => {
    if (Array.isArray(value) || typeof value === 'string') return [name];
    return typeof value === 'object' && value !== null ? textClaimsOf(value).map((path) => `${name}.${path}`) : [];
  });
}

/** A dot may also be part of a name: `kubernetes.io.namespace` is `namespace` in the claim `kubernetes.io`. */
function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined;
  if (Object.hasOwn(claims, path)) return (claims as Record<string, unknown>)[path];
  return Object.entries(claims)
    .filter(([name]) => path.startsWith(`${name}.`))
    .map(([name, inner]) => claimAt(inner, path.slice(name.length + 1)))
    .find((value) => value !== undefined);
}
