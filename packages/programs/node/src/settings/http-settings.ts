/** The settings of the routes on the HTTP port. */
import {
  type BooleanSetting,
  type EnumSetting,
  type ListSetting,
  type ResolvedSettings,
  type StringSetting,
  settingValue,
} from '@ottla/base';

const tokenSecretCharsMin = 32;

export interface HttpSettingDeclarations {
  readonly httpApi: EnumSetting<'auto' | 'on' | 'off'>;
  readonly httpAllowedHosts: ListSetting;
  readonly httpAllowedOrigins: ListSetting;
  readonly httpTokenSecrets: ListSetting;
  readonly httpConnectUrls: ListSetting;
  readonly httpTracePropagation: BooleanSetting;
  readonly httpPublicUrl: StringSetting;
  readonly httpOidcClientId: StringSetting;
  readonly httpOidcClientSecret: StringSetting;
  readonly httpOidcIssuer: StringSetting;
  readonly httpOidcScopes: ListSetting;
  readonly httpOidcOfflineAccess: BooleanSetting;
}

export const httpSettings: HttpSettingDeclarations = {
  httpApi: {
    name: 'http.api',
    documentation:
      'Whether the HTTP port serves the Schema Registry, the REST API and the web console. With `auto`, it serves them only if it listens on a loopback address or requires a login, because this port is often exposed for monitoring.',
    kind: 'enum',
    default: 'auto',
    allowed: ['auto', 'on', 'off'],
    applies: 'restart',
  },
  httpAllowedHosts: {
    name: 'http.allowed.hosts',
    documentation:
      'Additional host names that clients without a login can use to reach the Schema Registry and the REST API. `*` allows any name. IP addresses, `localhost` and the advertised names are always allowed. If the port listens on a non-loopback address, names without a dot and Kubernetes Service names are allowed too. Other names are rejected, because a malicious web page could point them at the node (DNS rebinding).',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpAllowedOrigins: {
    name: 'http.allowed.origins',
    documentation:
      'The origins whose web pages can use a token to follow a record key (CORS), such as `https://shop.example.com`. `*` allows any origin. All other requests from these pages are still rejected.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpTokenSecrets: {
    name: 'http.token.secrets',
    documentation:
      'Random secrets for encrypting the tokens that web pages use to follow record keys. Use the same list on all nodes. You can generate a secret with `openssl rand -hex 32`. New tokens are encrypted with the first secret, and tokens made with any of the secrets are accepted. Set this in an environment variable or a file, because other users of the machine can see flags. If empty, tokens are disabled.',
    kind: 'list',
    default: [],
    sensitive: true,
    applies: 'restart',
  },
  httpConnectUrls: {
    name: 'http.connect.urls',
    documentation:
      "The URLs of Connect workers, such as `http://127.0.0.1:8083`. The node forwards `/connect/…` requests, with the caller's own credentials, to the first worker that responds. This lets the web console show connectors.",
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpTracePropagation: {
    name: 'http.trace.propagation.enable',
    documentation:
      "Whether the REST API copies a request's `traceparent`, `tracestate` and `baggage` headers to the records that it writes, so that consumers can continue the request's trace.",
    kind: 'boolean',
    default: false,
    applies: 'restart',
  },
  httpPublicUrl: {
    name: 'http.public.url',
    documentation:
      'The address at which users open the web console, such as `https://ottla.example.com/`. Single sign-on uses it as the redirect URI.',
    kind: 'string',
    default: '',
    applies: 'restart',
  },
  httpOidcClientId: {
    name: 'http.oidc.client.id',
    documentation:
      "The web console's client id at your OpenID Connect provider. It must be an expected audience of a token issuer. If empty, the console has no single sign-on.",
    kind: 'string',
    default: '',
    applies: 'restart',
  },
  httpOidcClientSecret: {
    name: 'http.oidc.client.secret',
    documentation:
      'The secret of that client. Set it in an environment variable or a file. Leave it empty for a public client.',
    kind: 'string',
    default: '',
    sensitive: true,
    applies: 'restart',
  },
  httpOidcIssuer: {
    name: 'http.oidc.issuer',
    documentation:
      'The issuer for single sign-on. You need it only if several token issuers have the client id as their audience.',
    kind: 'string',
    default: '',
    applies: 'restart',
  },
  httpOidcScopes: {
    name: 'http.oidc.scopes',
    documentation:
      'The scopes that single sign-on requests in addition to `openid`. Some providers need `groups` for the groups. At Duende and OpenIddict, list `offline_access` to have sessions renewed.',
    kind: 'list',
    default: ['profile', 'email'],
    applies: 'restart',
  },
  httpOidcOfflineAccess: {
    name: 'http.oidc.offline.access',
    documentation:
      'Whether single sign-on asks for a refresh token. At most providers, this adds `offline_access` to the scopes. With `false`, the scopes are sent unchanged.',
    kind: 'boolean',
    default: true,
    applies: 'restart',
  },
};

/** As a browser sends it: in lower case, and without a default port or a slash. Undefined if the text is no origin. */
export function originOf(text: string): string | undefined {
  if (text === '*') return text;
  if (!/^[a-z][\w+.-]*:\/\/[^/?#*@]+\/?$/i.test(text) || !URL.canParse(text)) return undefined;
  const { protocol, host } = new URL(text);
  return `${protocol}//${host}`;
}

/** One sentence for each mistake. */
export function httpSettingProblems(resolved: ResolvedSettings): string[] {
  const { httpAllowedOrigins, httpTokenSecrets } = httpSettings;
  const problems = settingValue(resolved, httpAllowedOrigins)
    .filter((text) => originOf(text) === undefined)
    .map(
      (text) =>
        `${httpAllowedOrigins.name} has "${text}". Write each origin with its scheme, and without a path or a wildcard: https://shop.example.com.`,
    );
  if (settingValue(resolved, httpTokenSecrets).some(({ length }) => length < tokenSecretCharsMin))
    problems.push(
      `Each of ${httpTokenSecrets.name} needs at least ${tokenSecretCharsMin} random characters. \`openssl rand -hex 32\` makes them.`,
    );
  return problems;
}
