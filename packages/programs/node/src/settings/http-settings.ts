/** The settings of the routes on the HTTP port. */
import {
  type BooleanSetting,
  type EnumSetting,
  type ListSetting,
  type ResolvedSettings,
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
}

export const httpSettings: HttpSettingDeclarations = {
  httpApi: {
    name: 'http.api',
    documentation:
      'Whether the HTTP port serves the Schema Registry, the REST API and the web console. `auto`: only if it listens on loopback or requires logins, because the port is often open to monitoring.',
    kind: 'enum',
    default: 'auto',
    allowed: ['auto', 'on', 'off'],
    applies: 'restart',
  },
  httpAllowedHosts: {
    name: 'http.allowed.hosts',
    documentation:
      'Additional host names by which clients without a login may reach the Schema Registry and the REST API; `*` allows all. Addresses, `localhost` and the advertised names always work; if the port listens beyond loopback, so do names without a dot and Kubernetes Service names. Other names are refused, because a web page could point them at the node.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpAllowedOrigins: {
    name: 'http.allowed.origins',
    documentation:
      'The origins whose web pages may follow a key with a token, such as `https://shop.example.com`; `*` allows all. Every other request of such a page is still refused.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpTokenSecrets: {
    name: 'http.token.secrets',
    documentation:
      'Random secrets, the same on all nodes, that protect the tokens with which web pages follow keys. `openssl rand -hex 32` makes one. New tokens use the first, and all are accepted. Set it in the environment or a file, because other users can see flags. Empty: tokens are disabled.',
    kind: 'list',
    default: [],
    sensitive: true,
    applies: 'restart',
  },
  httpConnectUrls: {
    name: 'http.connect.urls',
    documentation:
      "The addresses of Connect workers, such as `http://127.0.0.1:8083`. The node forwards `/connect/…` to the first one that answers, with the caller's own login, so that the web console can show connectors.",
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpTracePropagation: {
    name: 'http.trace.propagation.enable',
    documentation:
      'Whether records that are written through the REST API get the headers `traceparent`, `tracestate` and `baggage` of their request, so that their consumers continue its trace.',
    kind: 'boolean',
    default: false,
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
