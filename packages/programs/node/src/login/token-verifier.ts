/** Verifies JSON Web Tokens against the public keys of their issuer. The library is loaded with the first token. */
import { ThrottledLog } from '@ottla/base';
import { refused, type TokenSettings, type VerifyToken } from '@ottla/broker';
import { credentialUserCharsMax } from '@ottla/metadata-core';
import type * as Jose from 'jose';
import { loggedClaimCharsMax, tokenClockSkewSeconds } from '../limits.ts';
import { IssuerKeys, type KeysPlatform } from './issuer-keys.ts';
import { claimAdvice, groupsOf, textClaimsOf } from './token-groups.ts';

/** Only signatures with a private key. With a shared secret, everyone who knows the public keys could sign. */
const algorithms = ['RS', 'PS', 'ES'].flatMap((family) => [256, 384, 512].map((bits) => `${family}${bits}`));

type Verdict = Awaited<ReturnType<VerifyToken>>;

const keysUnavailable: Verdict = {
  refusal: { message: 'The node cannot load the keys of the issuer; its log has the cause.', isRetriable: true },
};

/** The faults that newer keys may remove. An issuer can also replace a key and keep its `kid`. */
const faultsOfKeys: ReadonlySet<unknown> = new Set([
  'ERR_JWKS_NO_MATCHING_KEY',
  'ERR_JWKS_MULTIPLE_MATCHING_KEYS',
  'ERR_JWS_SIGNATURE_VERIFICATION_FAILED',
]);

/** Throws a `NodeError` for a wrong trust store. */
export function createTokenVerifier(issuers: readonly TokenSettings[], platform: KeysPlatform): VerifyToken {
  const log = new ThrottledLog(platform.logger, platform.clock);
  const all = issuers.map((settings) => ({ settings, verify: verifierOf(settings, platform) }));
  if (all.length === 1 && all[0] !== undefined) return all[0].verify;
  return async (token) => {
    const { decodeJwt } = await import('jose');
    // These claims are not verified yet, and only select the keys.
    let claims: Jose.JWTPayload;
    try {
      claims = decodeJwt(token);
    } catch (error) {
      return refusedToken(faultOf(error));
    }
    // One Cognito pool needs two entries: its people have `aud`, and its machines `client_id`.
    const named = all.filter(({ settings }) => settings.issuer === claims.iss);
    const chosen = named.find(({ settings }) => hasAudience(claims, settings)) ?? named[0];
    if (chosen !== undefined) return withOwnNames(await chosen.verify(token), chosen.settings, issuers);
    const received = JSON.stringify(typeof claims.iss === 'string' ? claims.iss : null).slice(0, loggedClaimCharsMax);
    log.warn('iss', 'login.token_mismatch', {
      claim: 'iss',
      expected: issuers.map(({ issuer }) => issuer).join(),
      received,
    });
    return refusedToken('is from an issuer that this node does not accept');
  };
}

/** Refuses names with another issuer's prefix. Otherwise an issuer without a prefix could call a user or a group `k8s:shop`. */
function withOwnNames(verdict: Verdict, own: TokenSettings, issuers: readonly TokenSettings[]): Verdict {
  if (verdict.refusal !== undefined || own.userPrefix !== '') return verdict;
  const names = [verdict.user, ...(verdict.groups ?? [])];
  const isForeign = issuers.some((other) => other !== own && names.some((name) => name.startsWith(other.userPrefix)));
  return isForeign ? refusedToken('has a user or group whose name starts with the prefix of another issuer') : verdict;
}

function hasAudience(
  claims: Jose.JWTPayload,
  { audiences, audienceClaim }: Pick<TokenSettings, 'audiences' | 'audienceClaim'>,
): boolean {
  const received: unknown[] = [claims[audienceClaim]].flat();
  return audiences.some((audience) => received.includes(audience));
}

/** The verifier of one issuer. Before it refuses a token for its key or signature, it reloads the issuer's keys. */
function verifierOf(settings: TokenSettings, platform: KeysPlatform): VerifyToken {
  const keys = new IssuerKeys(settings, platform);
  const log = new ThrottledLog(platform.logger, platform.clock);
  let hasSeenGroups = false;
  return async (token) => {
    const jose = await import('jose');
    const verify = async (key: Jose.JWTVerifyGetKey): Promise<Verdict> => {
      const verdict = await verified(jose, { token, key, nowMs: platform.clock.wallMs() }, settings, log);
      if (verdict.refusal !== undefined || verdict.groups === undefined) return verdict;
      hasSeenGroups ||= verdict.groups.length > 0;
      // One such token may be that of a user without groups. If all are, the setting names the wrong claim.
      if (!hasSeenGroups)
        log.warn('groups', 'login.groups_missing', {
          issuer: settings.issuer,
          expected: settings.groupClaims.join(),
          received: textClaimsOf(jose.decodeJwt(token)).join().slice(0, loggedClaimCharsMax),
          advice:
            'no token has had a group so far, so no rule for a group applies; add the claim to the tokens at the issuer, or correct sasl.oauthbearer.groups.claim.names',
        });
      return verdict;
    };
    const loaded = keys.isOutdated ? keys.load() : undefined;
    await loaded;
    const tried = keys.known;
    try {
      // The library asks for a key only if the token is well-formed.
      return await verify(tried ?? jose.createLocalJWKSet({ keys: [] }));
    } catch (error) {
      if (!faultsOfKeys.has((error as { readonly code?: unknown }).code)) return refusedToken(faultOf(error));
    }
    // A load may have ended during the verification.
    const newest = keys.known === tried ? await (loaded ?? keys.load()) : keys.known;
    return newest === undefined
      ? keysUnavailable
      : verify(newest).catch((error: unknown) => refusedToken(faultOf(error)));
  };
}

/** Checks the signature, and then the claims. Rejects with the library's error if the library's own checks fail. */
async function verified(
  jose: typeof Jose,
  { token, key, nowMs }: { readonly token: string; readonly key: Jose.JWTVerifyGetKey; readonly nowMs: number },
  { issuer, audiences, audienceClaim, userClaim, userPrefix, groupClaims }: TokenSettings,
  log: ThrottledLog,
): Promise<Verdict> {
  const { payload } = await jose.jwtVerify(token, key, {
    algorithms: [...algorithms, 'EdDSA', 'Ed25519'],
    requiredClaims: ['exp'],
    currentDate: new Date(nowMs),
    clockTolerance: tokenClockSkewSeconds,
  });
  // The signature is valid, so the logged value comes from the issuer. The client must not learn the expected one.
  const mismatch = (claim: string, expected: string, fault: string): Verdict => {
    const received = JSON.stringify(payload[claim] ?? null).slice(0, loggedClaimCharsMax);
    log.warn(`${claim} ${received}`, 'login.token_mismatch', { claim, expected, received });
    return refusedToken(fault);
  };
  if (payload.iss !== issuer)
    return mismatch('iss', issuer, 'is from another issuer than sasl.oauthbearer.expected.issuer');
  if (!hasAudience(payload, { audiences, audienceClaim }))
    return mismatch(audienceClaim, audiences.join(), 'is for another audience than sasl.oauthbearer.expected.audience');
  const expiresAtMs = Math.min((payload.exp ?? 0) * 1000, Number.MAX_SAFE_INTEGER);
  if (expiresAtMs <= nowMs) return refusedToken('has expired');
  const subject = payload[userClaim];
  if (typeof subject !== 'string' || subject === '' || userPrefix.length + subject.length > credentialUserCharsMax)
    return refusedToken(`has no user name in its claim "${userClaim}"; ${claimAdvice('user', payload)}`);
  // Many issuers let a user enter any address. Released configurations have no prefix, and must keep their logins.
  if (userPrefix !== '' && userClaim === 'email' && String(payload['email_verified']) !== 'true')
    return refusedToken(
      `has an e-mail address that its issuer has not verified ("email_verified"); verify it there, or ${claimAdvice('user', payload)}`,
    );
  const { groups, fault } = groupsOf(payload, { groupClaims, userPrefix });
  return fault === undefined ? { user: userPrefix + subject, subject, groups, expiresAtMs } : refusedToken(fault);
}

const claimFaults = new Map<unknown, string>([
  ['exp', 'has no expiry'],
  ['nbf', 'is not valid yet'],
]);

const faults = new Map<unknown, string>([
  ['ERR_JWT_EXPIRED', 'has expired'],
  ['ERR_JWS_SIGNATURE_VERIFICATION_FAILED', 'has a wrong signature'],
  ['ERR_JWKS_NO_MATCHING_KEY', 'is signed with a key that the issuer does not publish'],
  ['ERR_JWKS_MULTIPLE_MATCHING_KEYS', 'does not name its key ("kid")'],
  ['ERR_JOSE_ALG_NOT_ALLOWED', 'is not signed with RSA, ECDSA or EdDSA'],
]);

/** Our text for an error of the library, whose own messages may quote the token. */
function faultOf(error: unknown): string {
  const { code, claim } = error as { readonly code?: unknown; readonly claim?: unknown };
  return faults.get(code) ?? claimFaults.get(claim) ?? 'is not a valid JSON Web Token';
}

function refusedToken(fault: string): ReturnType<typeof refused> {
  return refused(`Authentication failed: the token ${fault}.`);
}
