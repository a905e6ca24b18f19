/** `oidc-provider`, set up like the identity providers of the guide. Each imitation follows the provider's documentation and public reports. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { installed } from '../../support/programs/npm-packages.ts';

export interface Imitation {
  /** What follows the host in the issuer. */
  readonly issuerPath?: string;
  readonly authorizationPath?: string;
  /** The scopes in the discovery document beside `openid`, each with the claims that it adds. */
  readonly scopes: Readonly<Record<string, readonly string[]>>;
  /** The claims that need no scope. */
  readonly basicClaims?: readonly string[];
  /** Values that differ from those of `account`. */
  readonly claims?: object;
  readonly userInfoOnly?: readonly string[];
  /** The error for an authorization request, if any. */
  readonly errorOf?: (query: URLSearchParams) => string | undefined;
  /** By default, a refresh token needs the scope `offline_access`. */
  readonly sendsRefreshToken?: (query: URLSearchParams) => boolean;
  /** The only way in which the client may send its secret. The discovery document lists both. */
  readonly secretIn?: 'header' | 'body';
}

export const clientSecret = 'a secret+with/signs';
/** A session is renewed after half of this time. */
const idTokenSeconds = 12;

const account = { sub: 'id-7', preferred_username: 'alice', nickname: 'ali', email: 'alice@company.test' };
const standard = { profile: ['preferred_username'], email: ['email', 'email_verified'], offline_access: [] };
const scopesOf = (query: URLSearchParams): string[] => query.get('scope')?.split(' ') ?? [];

export const rejectsOfflineAccess = (query: URLSearchParams): string | undefined =>
  scopesOf(query).includes('offline_access') ? 'invalid_scope' : undefined;

export const imitations = {
  Keycloak: {
    issuerPath: '/realms/company',
    authorizationPath: '/protocol/openid-connect/auth',
    scopes: standard,
    basicClaims: ['groups'],
    // It rejects the offline access of a user without that role.
    errorOf: (query) => rejectsOfflineAccess(query) && 'not_allowed',
    sendsRefreshToken: () => true,
  },
  Auth0: {
    issuerPath: '/',
    scopes: { ...standard, profile: ['nickname'] },
    basicClaims: ['https://example.com/groups'],
    secretIn: 'body',
  },
  Authelia: {
    authorizationPath: '/api/oidc/authorization',
    scopes: { ...standard, groups: ['groups'] },
    secretIn: 'header',
  },
  Authentik: {
    issuerPath: '/application/o/ottla/',
    scopes: { ...standard, profile: ['preferred_username', 'groups'] },
    claims: { email_verified: false },
  },
  Entra: {
    issuerPath: '/tenant/v2.0',
    scopes: { ...standard, email: ['email'] },
    basicClaims: ['groups'],
    // A tenant can forbid its users to consent.
    errorOf: (query) => (query.get('prompt') === 'consent' ? 'access_denied' : undefined),
  },
  GitLab: {
    scopes: { profile: standard.profile, email: standard.email, read_user: [] },
    basicClaims: ['groups', 'groups_direct'],
    userInfoOnly: ['groups'],
    errorOf: rejectsOfflineAccess,
    sendsRefreshToken: () => true,
  },
  Google: {
    authorizationPath: '/o/oauth2/v2/auth',
    scopes: { profile: [], email: standard.email },
    basicClaims: ['hd'],
    errorOf: rejectsOfflineAccess,
    // The user has signed in before. Without the prompt, only the first sign-in gets a refresh token.
    sendsRefreshToken: (query) => query.get('access_type') === 'offline' && query.get('prompt') === 'consent',
  },
  Hydra: { scopes: { offline_access: [] }, basicClaims: ['groups'], secretIn: 'header' },
  Okta: {
    authorizationPath: '/oauth2/v1/authorize',
    scopes: { ...standard, groups: ['groups'] },
    userInfoOnly: ['email_verified'],
  },
} satisfies Record<string, Imitation>;

export interface ImitatedProvider {
  readonly issuer: string;
  readonly keysUrl: string;
  /** The user's only group in the next token. */
  group: string;
  /** The token requests that had the secret in the wrong location. */
  misplacedSecrets: number;
}

/** The part of the library that is used here. */
interface Provider {
  callback(): RequestListener;
  interactionFinished(request: IncomingMessage, response: ServerResponse, result: object): Promise<void>;
  Grant: new (owner: object) => { addOIDCScope(scope: string): void; save(): Promise<string> };
}

/** Runs until the case ends. Its login page has one button, "Continue". */
export async function startProvider(imitation: Imitation, consoleUrl: string): Promise<ImitatedProvider> {
  const { load } = await installed('oidc-provider', { 'oidc-provider': '9.16.1' });
  const library = load('oidc-provider') as { Provider: new (issuer: string, configuration: object) => Provider };
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { issuerPath = '', authorizationPath = '/auth', secretIn } = imitation;
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const mountPath = issuerPath.replace(/\/$/, '');
  const state = { issuer: origin + issuerPath, keysUrl: `${origin}${mountPath}/jwks`, group: '', misplacedSecrets: 0 };
  /** Of the last authorization request. The library drops `offline_access` from a request without `prompt=consent`; these providers do not. */
  let query = new URLSearchParams();
  const provider = new library.Provider(state.issuer, {
    ...configurationOf(imitation, consoleUrl, state),
    routes: { authorization: authorizationPath },
    issueRefreshToken: () => imitation.sendsRefreshToken?.(query) ?? scopesOf(query).includes('offline_access'),
  });
  const respond = provider.callback();

  server.on('request', (request, response) => {
    const url = request.url ?? '';
    const { pathname, searchParams } = new URL(url, origin);
    if (pathname === '/login') return void logIn(provider, query, request, response);
    if (!pathname.startsWith(mountPath)) return void response.writeHead(404).end();
    if (pathname === mountPath + authorizationPath) {
      query = searchParams;
      const error = imitation.errorOf?.(query);
      if (error !== undefined) {
        const result = new URLSearchParams({ error, state: query.get('state') ?? '', iss: state.issuer });
        return void response.writeHead(303, { location: `${consoleUrl}?${result.toString()}` }).end();
      }
    }
    const location = request.headers.authorization === undefined ? 'body' : 'header';
    if (pathname === `${mountPath}/token` && location !== (secretIn ?? location)) {
      state.misplacedSecrets += 1;
      return void response.writeHead(401, { 'content-type': 'application/json' }).end('{"error":"invalid_client"}');
    }
    respond(Object.assign(request, { originalUrl: url, url: url.slice(mountPath.length) }), response);
  });
  return state;
}

function configurationOf(imitation: Imitation, consoleUrl: string, state: ImitatedProvider): object {
  const { scopes, basicClaims = [], userInfoOnly = [] } = imitation;
  const claims = (use: 'id_token' | 'userinfo'): object => {
    const groups = [state.group];
    const groupClaims = { groups, groups_direct: groups, 'https://example.com/groups': groups, hd: state.group };
    const all = Object.entries({ ...account, email_verified: true, ...groupClaims, ...imitation.claims });
    return Object.fromEntries(all.filter(([name]) => use === 'userinfo' || !userInfoOnly.includes(name)));
  };
  return {
    clients: [
      {
        client_id: 'ottla-console',
        client_secret: clientSecret,
        redirect_uris: [consoleUrl],
        grant_types: ['authorization_code', 'refresh_token'],
      },
    ],
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    scopes: ['openid', ...Object.keys(scopes)],
    claims: { openid: ['sub', ...basicClaims], ...scopes },
    conformIdTokenClaims: false,
    findAccount: () => ({ accountId: account.sub, claims }),
    features: { devInteractions: { enabled: false } },
    interactions: { url: () => '/login' },
    rotateRefreshToken: true,
    ttl: { IdToken: idTokenSeconds, AccessToken: 600, RefreshToken: 600, Grant: 600, Interaction: 600, Session: 600 },
  };
}

async function logIn(
  provider: Provider,
  query: URLSearchParams,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method === 'GET') {
    response
      .writeHead(200, { 'content-type': 'text/html' })
      .end('<form method="post"><button>Continue</button></form>');
    return;
  }
  const grant = new provider.Grant({ accountId: account.sub, clientId: 'ottla-console' });
  grant.addOIDCScope(scopesOf(query).join(' '));
  const result = { login: { accountId: account.sub }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, result);
}
