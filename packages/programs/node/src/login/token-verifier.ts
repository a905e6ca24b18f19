/** Verifies JSON Web Tokens against the public keys of their issuer. The library is loaded with the first token. */
import { readFile } from 'node:fs/promises';
import { isError, messageOf, type Platform, ThrottledLog } from '@ottla/base';
import { refused, type TokenSettings, type VerifyToken } from '@ottla/broker';
import { credentialUserCharsMax } from '@ottla/metadata-core';
import type * as Jose from 'jose';
import { tokenClockSkewSeconds, tokenKeysAgeMsMax, tokenKeysPauseMs, tokenKeysTimeoutMs } from '../limits.ts';

/** Only signatures with a private key. With a shared secret, everyone who knows the public keys could sign. */
const algorithms = ['RS', 'PS', 'ES'].flatMap((family) => [256, 384, 512].map((bits) => `${family}${bits}`));

class KeysUnavailableError extends Error {}

export function createTokenVerifier(
  settings: TokenSettings,
  platform: Pick<Platform, 'clock' | 'logger'>,
): VerifyToken {
  const { issuer, audiences, userClaim } = settings;
  let loaded: Promise<{ readonly jose: typeof Jose; readonly keys: Jose.JWTVerifyGetKey }> | undefined;
  return async (token) => {
    loaded ??= import('jose').then((jose) => ({ jose, keys: keysOf(jose, settings.keysUrl, platform) }));
    const { jose, keys } = await loaded;
    const nowMs = platform.clock.wallMs();
    try {
      const { payload } = await jose.jwtVerify(token, keys, {
        issuer,
        audience: [...audiences],
        algorithms: [...algorithms, 'EdDSA', 'Ed25519'],
        requiredClaims: ['exp'],
        currentDate: new Date(nowMs),
        clockTolerance: tokenClockSkewSeconds,
      });
      const user = payload[userClaim];
      const expiresAtMs = Math.min((payload.exp ?? 0) * 1000, Number.MAX_SAFE_INTEGER);
      if (expiresAtMs <= nowMs) return refusedToken('has expired');
      if (typeof user === 'string' && user !== '' && user.length <= credentialUserCharsMax)
        return { user, expiresAtMs };
      return refusedToken(`has no user name in its claim "${userClaim}"`);
    } catch (error) {
      if (!(error instanceof KeysUnavailableError)) return refusedToken(faultOf(error));
      return {
        refusal: { message: 'The node cannot load the keys of the issuer; its log has the cause.', isRetriable: true },
      };
    }
  };
}

/** If the keys cannot be loaded again, the earlier ones stay in use: an outage of the issuer must not stop all logins. */
function keysOf(jose: typeof Jose, url: string, platform: Pick<Platform, 'clock' | 'logger'>): Jose.JWTVerifyGetKey {
  const log = new ThrottledLog(platform.logger, platform.clock);
  let known: string | undefined;
  const load = async (_url: string, options: RequestInit): Promise<Response> => {
    try {
      const text = await download(url, options);
      // Throws if the text is no key set.
      jose.createLocalJWKSet(parsed(text));
      known = text;
      log.over('keys', 'login.keys_loaded');
    } catch (error) {
      const reason = messageOf(isError(error) && error.cause !== undefined ? error.cause : error);
      log.warn('keys', 'login.keys_unavailable', { setting: 'sasl.oauthbearer.jwks.endpoint.url', reason });
    }
    if (known === undefined) throw new KeysUnavailableError();
    return new Response(known);
  };
  return jose.createRemoteJWKSet(new URL(url), {
    timeoutDuration: tokenKeysTimeoutMs,
    cooldownDuration: tokenKeysPauseMs,
    cacheMaxAge: tokenKeysAgeMsMax,
    [jose.customFetch]: load,
  });
}

async function download(url: string, options: RequestInit): Promise<string> {
  if (new URL(url).protocol === 'file:') return new TextDecoder().decode(await readFile(new URL(url)));
  const response = await fetch(url, options);
  const text = await response.text();
  if (response.status !== 200) throw new Error(`the response has the status ${response.status}`);
  return text;
}

/** The error of `JSON.parse` would quote the text, which may be a private key. */
function parsed(text: string): Jose.JSONWebKeySet {
  try {
    return JSON.parse(text) as Jose.JSONWebKeySet;
  } catch {
    throw new Error('the content is not JSON');
  }
}

const claimFaults = new Map<unknown, string>([
  ['iss', 'is from another issuer than sasl.oauthbearer.expected.issuer'],
  ['aud', 'is for another audience than sasl.oauthbearer.expected.audience'],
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

/** The library's own messages may quote the token. */
function faultOf(error: unknown): string {
  const { code, claim } = error as { readonly code?: unknown; readonly claim?: unknown };
  return faults.get(code) ?? claimFaults.get(claim) ?? 'is not a valid JSON Web Token';
}

function refusedToken(fault: string): ReturnType<typeof refused> {
  return refused(`Authentication failed: the token ${fault}.`);
}
