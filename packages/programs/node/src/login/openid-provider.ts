/**
 * OpenID Connect's code flow with PKCE. A node stores nothing about an attempt: its state and nonce are digests of the verifier, which the
 * browser's tab keeps. So any node can finish it, tabs do not disturb each other, and a code is useless without that tab.
 */
import { createHash } from 'node:crypto';
import { isError, ThrottledLog } from '@ottla/base';
import type { TokenSettings } from '@ottla/broker';
import type { SignIn, SignInProvider } from '@ottla/http';
import { HttpError, RequestBudget } from '@ottla/http-guards';
import type * as OpenId from 'openid-client';
import { loggedClaimCharsMax, signInsAtOnceMax } from '../limits.ts';
import type { SignInSettings } from '../settings/sign-in-settings.ts';
import type { KeysPlatform } from './issuer-keys.ts';
import { reasonOf, requestIssuer } from './issuer-request.ts';
import { withOfflineAccess } from './offline-access.ts';
import { claimAdvice, isEmptyClaim } from './token-groups.ts';

type Tokens = OpenId.TokenEndpointResponse & OpenId.TokenEndpointResponseHelpers;
type Extension = (config: OpenId.Configuration) => void;

/** The console as a client of the provider. The two configurations differ in how they send the secret. */
interface Client {
  /** The configuration that the provider accepted last. */
  config: OpenId.Configuration;
  alternative?: OpenId.Configuration;
}

export async function openIdProvider(settings: SignInSettings, platform: KeysPlatform): Promise<SignInProvider> {
  return new OpenIdProvider(await import('openid-client'), settings, platform);
}

class OpenIdProvider implements SignInProvider {
  readonly #library: typeof OpenId;
  readonly #settings: SignInSettings;
  readonly #log: ThrottledLog;
  readonly #signInBudget: RequestBudget;
  /** The result of the provider's discovery. It is reset after a failure, so that the next call tries again. */
  #discoveredClient: Promise<Client> | undefined;
  #hasReportedNoRenewal = false;

  constructor(library: typeof OpenId, settings: SignInSettings, { logger, clock, timers }: KeysPlatform) {
    this.#library = library;
    this.#settings = settings;
    // This process passes only errors to the node's log.
    this.#log = new ThrottledLog({ ...logger, warn: (event, fields) => logger.error(event, fields) }, clock);
    this.#signInBudget = new RequestBudget(signInsAtOnceMax, timers);
  }

  start({ isRenewable = true } = {}): ReturnType<SignInProvider['start']> {
    return this.#call(async ({ config }) => {
      const { consoleUrl, scopes, asksForRefreshToken } = this.#settings;
      const verifier = this.#library.randomPKCECodeVerifier();
      const { href } = this.#library.buildAuthorizationUrl(config, {
        redirect_uri: consoleUrl,
        ...(isRenewable && asksForRefreshToken
          ? withOfflineAccess(scopes, config.serverMetadata())
          : { scope: scopes.join(' ') }),
        state: digestOf('state', verifier),
        nonce: digestOf('nonce', verifier),
        code_challenge: await this.#library.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      });
      return { url: href, consoleUrl, verifier };
    });
  }

  async finish({ verifier, query }: Parameters<SignInProvider['finish']>[0]): Promise<SignIn> {
    const url = Object.assign(new URL(this.#settings.consoleUrl), { search: query });
    const checks = {
      pkceCodeVerifier: verifier,
      expectedState: digestOf('state', verifier),
      expectedNonce: digestOf('nonce', verifier),
    };
    // A tab without an attempt has the empty verifier. Anyone can compute its digests, and the library would omit PKCE.
    if (verifier === '' || url.searchParams.get('state') !== checks.expectedState)
      throw new HttpError(401, 'this sign-in was not started in this tab; sign in again');
    return this.#signInBudget.with(1, () =>
      this.#call(async (client) => {
        const tokens = await this.#requestTokens(client, (config) =>
          this.#library.authorizationCodeGrant(config, url, checks),
        );
        await this.#checkGroups(client.config, tokens);
        if (tokens.refresh_token === undefined) this.#reportNoRenewal();
        return signInOf(tokens);
      }),
    );
  }

  async renew(current: Parameters<SignInProvider['renew']>[0]): Promise<SignIn> {
    const tokens = await this.#call((client) =>
      this.#requestTokens(client, (config) => this.#library.refreshTokenGrant(config, current.refreshToken)),
    );
    if (claimsOf(tokens).sub !== current.subject)
      throw new HttpError(401, 'the identity provider has sent the token of another user; sign in again');
    const refreshToken = tokens.refresh_token ?? current.refreshToken;
    try {
      await this.#call(({ config }) => this.#checkGroups(config, tokens));
    } catch (error) {
      // The new ID token is unchecked, so the current one stays. The next attempt needs the new refresh token: the old one is used up.
      if (error instanceof HttpError && error.status === 503) return { ...current, refreshToken };
      throw error;
    }
    return { ...signInOf(tokens), refreshToken };
  }

  /** Logs that the provider sends no refresh token. It does so only once, because an operator may have chosen that. */
  #reportNoRenewal(): void {
    if (this.#hasReportedNoRenewal || !this.#settings.asksForRefreshToken) return;
    this.#hasReportedNoRenewal = true;
    this.#log.warn('renewal', 'login.refresh_token_missing', {
      issuer: this.#settings.tokens.issuer,
      reason: 'the provider has sent no refresh token, so a session ends when its first ID token expires',
      advice:
        'at the provider, allow this client refresh tokens and the scope offline_access, also without prompt=consent, and add that scope to http.oidc.scopes; see "ottla manual if-a-login-goes-wrong"',
    });
  }

  /** Refuses an ID token that lacks groups which the user has, as Okta's can. Nodes see only that token, and would miss a deny rule. */
  async #checkGroups(config: OpenId.Configuration, tokens: Tokens): Promise<void> {
    const claims = claimsOf(tokens);
    const empty = this.#settings.tokens.groupClaims.filter((claim) => isEmptyClaim(claims, claim));
    if (empty.length === 0 || config.serverMetadata().userinfo_endpoint === undefined) return;
    const user = await this.#library.fetchUserInfo(config, tokens.access_token, claims.sub);
    const omitted = empty.find((claim) => !isEmptyClaim(user, claim));
    if (omitted === undefined) return;
    throw new HttpError(
      401,
      `your groups are missing from the ID token; an administrator must add the claim "${omitted}" to it at the identity provider, or ${claimAdvice('groups', claims)}`,
    );
  }

  /**
   * A provider may accept the secret only in the way that is registered for the client, which its discovery document does not show.
   * It checks the secret first, so a rejected request has used up neither the code nor the refresh token.
   */
  async #requestTokens(client: Client, grant: (config: OpenId.Configuration) => Promise<Tokens>): Promise<Tokens> {
    const { config, alternative } = client;
    try {
      return await grant(config);
    } catch (error) {
      if (alternative === undefined || !this.#rejectsClient(error)) throw error;
    }
    const tokens = await grant(alternative);
    client.config = alternative;
    client.alternative = config;
    return tokens;
  }

  #rejectsClient(error: unknown): boolean {
    if (!(error instanceof this.#library.ResponseBodyError) || error.error === 'invalid_grant') return false;
    return error.status === 401 || error.error.endsWith('_client');
  }

  async #call<Result>(work: (client: Client) => Promise<Result>): Promise<Result> {
    this.#discoveredClient ??= this.#discover().catch((error: unknown) => {
      this.#discoveredClient = undefined;
      throw error;
    });
    try {
      return await work(await this.#discoveredClient);
    } catch (error) {
      throw error instanceof HttpError ? error : this.#failureOf(error);
    }
  }

  /** Maps an error to 401 if the provider has refused the user, and otherwise to 503, after which the user's token stays in use. */
  #failureOf(error: unknown): HttpError {
    const isOfBrowser = error instanceof this.#library.AuthorizationResponseError;
    if (!isOfBrowser && !(error instanceof this.#library.ResponseBodyError))
      return this.#failure(reasonOf(isError(error) && isError(error.cause) ? error.cause : error));
    const reason = `${error.error} (${error.error_description ?? 'no description'})`.slice(0, loggedClaimCharsMax);
    if (this.#rejectsClient(error)) return this.#failure(reason, 'http.oidc.client.id and http.oidc.client.secret');
    if (!isOfBrowser && error.error !== 'invalid_grant') return this.#failure(reason);
    const advice = error.error === 'invalid_scope' ? '; an administrator must check http.oidc.scopes' : '';
    return new HttpError(401, `the identity provider has refused the login: ${reason}${advice}`);
  }

  /** Anyone can start a sign-in, so the response has only the names of the settings at fault, and the log has the reason. */
  #failure(reason: string, settingNames?: string): HttpError {
    const advice = settingNames === undefined ? '' : `; check ${settingNames}`;
    this.#log.warn(reason, 'login.provider_failed', { issuer: this.#settings.tokens.issuer, reason: reason + advice });
    return new HttpError(
      503,
      `the request to the identity provider has failed${advice}; the node's log has the cause, as login.provider_failed`,
    );
  }

  async #discover(): Promise<Client> {
    const { tokens, clientId, clientSecret } = this.#settings;
    const { Configuration, None, ClientSecretPost, ClientSecretBasic } = this.#library;
    const url = new URL(`${tokens.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
    // oxlint-disable-next-line typescript/no-deprecated -- marked only to stand out; the operator has chosen an http: issuer
    const execute: Extension[] = url.protocol === 'http:' ? [this.#library.allowInsecureRequests] : [];
    const fetch = fetchOf(tokens);
    const discovered = await this.#library.discovery(url, clientId, undefined, None(), {
      execute,
      [this.#library.customFetch]: fetch,
    });
    const server = discovered.serverMetadata();
    if (server.issuer !== tokens.issuer)
      throw this.#failure(
        `the provider's issuer is "${server.issuer}", but sasl.oauthbearer.expected.issuer is "${tokens.issuer}"; they must be identical`,
        'sasl.oauthbearer.expected.issuer',
      );
    if (clientSecret === '') return { config: discovered };
    const configWith = (method: typeof ClientSecretPost): OpenId.Configuration => {
      const config = new Configuration(server, clientId, undefined, method(clientSecret));
      config[this.#library.customFetch] = fetch;
      for (const extend of execute) extend(config);
      return config;
    };
    // Providers disagree about escapes in a Basic header, so the body comes first where it is allowed.
    return server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true
      ? { config: configWith(ClientSecretPost), alternative: configWith(ClientSecretBasic) }
      : { config: configWith(ClientSecretBasic) };
  }
}

function fetchOf(tokens: TokenSettings): OpenId.CustomFetch {
  return async (target, { method, headers, body }) => {
    const form = (body as URLSearchParams | undefined)?.toString();
    const response = await requestIssuer(tokens, new URL(target), { method, headers, body: form });
    if (response.status !== 200 && !(method === 'POST' && response.type.includes('json')))
      throw new Error(`${target} has responded with the status ${response.status}`);
    return new Response(response.body, { status: response.status, headers: { 'content-type': response.type } });
  };
}

function claimsOf(tokens: Tokens): OpenId.IDToken {
  const claims = tokens.claims();
  if (claims === undefined) throw new HttpError(401, 'the identity provider has sent no ID token; sign in again');
  return claims;
}

function signInOf(tokens: Tokens): SignIn {
  const { sub, exp } = claimsOf(tokens);
  return {
    authorization: `Bearer ${tokens.id_token}`,
    subject: sub,
    expiresAtMs: exp * 1000,
    refreshToken: tokens.refresh_token,
  };
}

function digestOf(purpose: 'state' | 'nonce', verifier: string): string {
  return createHash('sha256').update(`${purpose} ${verifier}`).digest('base64url');
}
