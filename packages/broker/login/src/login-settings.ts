/** The settings of logins, with Kafka's names where they exist. */
import {
  type ListSetting,
  type NumberSetting,
  type ResolvedSettings,
  type SettingDeclaration,
  type StringSetting,
  settingValue,
} from '@ottla/base';
import type { SaslMechanism } from './principal.ts';

const passwordMechanisms: readonly SaslMechanism[] = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

const mechanisms: ListSetting<SaslMechanism> = {
  kind: 'list',
  name: 'sasl.enabled.mechanisms',
  documentation:
    'The SASL mechanisms for listeners that require a login. Over gRPC and HTTP, OAUTHBEARER enables Bearer authentication, and any other mechanism enables Basic authentication. If empty, PLAIN and both SCRAM mechanisms are enabled, plus OAUTHBEARER if `sasl.oauthbearer.jwks.endpoint.url` is set.',
  default: [],
  allowed: [...passwordMechanisms, 'OAUTHBEARER'],
  applies: 'restart',
};

function text(name: string, documentation: string, initial = ''): StringSetting {
  return { kind: 'string', name, documentation, default: initial, charsMax: 4096, applies: 'restart' };
}

const adminPasswordFile = text(
  'admin.password.file',
  'A file with the initial password for the `admin` user. The node creates this user only if it has never existed in the cluster. If you later change or delete the user, the node does not undo that.',
);
const users: StringSetting = {
  ...text(
    'sasl.users',
    'Users and their passwords, such as `alice="secret" bob="other"`. Escape quotes and backslashes in a password with a backslash. Each time the node starts, it creates these users or resets their passwords. A user that you remove from the list still exists until you run `ottla user delete`.',
  ),
  sensitive: true,
};
const userPattern = /([^\s=",;]+)="((?:[^"\\]|\\.)+)"/g;
const keysUrl = text(
  'sasl.oauthbearer.jwks.endpoint.url',
  "The `https:`, `http:` or `file:` URL of the token issuer's public keys (JWKS). If empty, OAuth tokens are rejected.",
);
const keysTruststore = text(
  'sasl.oauthbearer.jwks.truststore.location',
  'The PEM file with the CAs to trust when the JWKS URL uses `https:`. If empty, the node uses the public CAs that Node.js trusts.',
);
const issuer = text('sasl.oauthbearer.expected.issuer', "The value that a token's `iss` claim must have.");
const audiences: ListSetting = {
  kind: 'list',
  name: 'sasl.oauthbearer.expected.audience',
  documentation: "The accepted audiences. A token's `aud` claim must contain one of them.",
  default: [],
  applies: 'restart',
};
const userClaim = text('sasl.oauthbearer.sub.claim.name', 'The token claim that contains the user name.', 'sub');
const userPrefix: StringSetting = {
  ...text(
    'sasl.oauthbearer.user.prefix',
    'A prefix for the user names from tokens, such as `sso:`. It keeps the issuer from naming a local user: its `admin` is then `User:sso:admin` in ACLs and `super.users`. With a prefix, a name from the `email` claim also requires `email_verified`.',
  ),
  charsMax: 64,
};
const audienceClaim = text(
  'sasl.oauthbearer.audience.claim.name',
  'The token claim that contains the audience. Use `client_id` for access tokens of Amazon Cognito that have no `aud`.',
  'aud',
);
const groupClaims: ListSetting = {
  kind: 'list',
  name: 'sasl.oauthbearer.groups.claim.names',
  documentation:
    "The token claims that contain the user's groups, such as `groups` or the nested `realm_access.roles`. Groups get the same prefix as user names, so `ops` may be `Group:sso:ops` in ACLs and `super.users`.",
  default: [],
  applies: 'restart',
};
const sessionMsMax: NumberSetting = {
  kind: 'duration',
  name: 'connections.max.reauth.ms',
  documentation:
    'How long a login on a Kafka connection stays valid. The client must reauthenticate within this time, or the connection is closed at its next request. With 0, a client only has to reauthenticate before its token expires.',
  default: 0,
  min: 0,
  applies: 'restart',
};
const failureDelayMs: NumberSetting = {
  kind: 'duration',
  name: 'connection.failed.authentication.delay.ms',
  documentation:
    'How long the node waits before it responds to a failed login. The delay doubles with repeated failures, up to one second.',
  default: 100,
  min: 0,
  max: 10_000,
  boundReason: 'clients would time out before they get the reason',
  applies: 'restart',
};

export const loginSettingDeclarations: readonly SettingDeclaration[] = [
  mechanisms,
  adminPasswordFile,
  users,
  keysUrl,
  keysTruststore,
  issuer,
  audiences,
  userClaim,
  userPrefix,
  audienceClaim,
  groupClaims,
  sessionMsMax,
  failureDelayMs,
];

/** What a token must be like. */
export interface TokenSettings {
  readonly keysUrl: string;
  /** Empty for the CAs of Node. */
  readonly keysTruststore: string;
  readonly issuer: string;
  readonly audiences: readonly string[];
  readonly userClaim: string;
  readonly userPrefix: string;
  readonly audienceClaim: string;
  readonly groupClaims: readonly string[];
}

export interface LoginSettings {
  readonly mechanisms: readonly SaslMechanism[];
  readonly adminPasswordFile: string | undefined;
  /** The password of each user in `sasl.users`. */
  readonly users: ReadonlyMap<string, string>;
  /** Undefined if tokens are refused. */
  readonly tokens: TokenSettings | undefined;
  /** Infinity if there is no limit. */
  readonly sessionMsMax: number;
  readonly failureDelayMs: number;
}

export function loginSettings(resolved: ResolvedSettings): LoginSettings {
  const tokens = {
    keysUrl: settingValue(resolved, keysUrl),
    keysTruststore: settingValue(resolved, keysTruststore),
    issuer: settingValue(resolved, issuer),
    audiences: settingValue(resolved, audiences),
    userClaim: settingValue(resolved, userClaim),
    userPrefix: settingValue(resolved, userPrefix),
    audienceClaim: settingValue(resolved, audienceClaim),
    groupClaims: settingValue(resolved, groupClaims),
  };
  const listed = [...settingValue(resolved, users).matchAll(userPattern)];
  const named = settingValue(resolved, mechanisms);
  const all: readonly SaslMechanism[] =
    tokens.keysUrl === '' ? passwordMechanisms : [...passwordMechanisms, 'OAUTHBEARER'];
  const enabled = named.length > 0 ? named : all;
  return {
    mechanisms: enabled,
    adminPasswordFile: settingValue(resolved, adminPasswordFile) || undefined,
    users: new Map(listed.map(([, name = '', password = '']) => [name, password.replace(/\\(.)/g, '$1')])),
    tokens: enabled.includes('OAUTHBEARER') ? tokens : undefined,
    sessionMsMax: settingValue(resolved, sessionMsMax) || Infinity,
    failureDelayMs: settingValue(resolved, failureDelayMs),
  };
}

/** One sentence for each of these settings that does not fit the others. */
export function loginSettingProblems(resolved: ResolvedSettings): string[] {
  if (/[^\s,;]/.test(settingValue(resolved, users).replace(userPattern, '')))
    return [`${users.name} must look like alice="secret" bob="other", with the quotes, and no password may be empty.`];
  const { tokens } = loginSettings(resolved);
  if (tokens === undefined) return [];
  if (tokens.keysUrl === '') return [`${mechanisms.name} has OAUTHBEARER, which needs ${keysUrl.name}.`];
  const url = URL.canParse(tokens.keysUrl) ? new URL(tokens.keysUrl) : undefined;
  const isUsable = url !== undefined && /^(https?|file):$/.test(url.protocol) && url.username + url.password === '';
  const needed = (name: string, whose: string): string =>
    `${keysUrl.name} needs ${name}; without it, tokens ${whose} would be accepted.`;
  return [
    ...(isUsable ? [] : [`${keysUrl.name} must begin with https://, http:// or file://, and contain no password.`]),
    ...(tokens.keysTruststore === '' || url?.protocol === 'https:'
      ? []
      : [`${keysTruststore.name} needs an https:// URL in ${keysUrl.name}.`]),
    ...(/^(User|Group):|[;\s]/.test(tokens.userPrefix)
      ? [`${userPrefix.name} must look like sso:, without User:, Group:, semicolons or spaces.`]
      : []),
    ...(tokens.issuer === '' ? [needed(issuer.name, 'of all issuers with these keys')] : []),
    ...(tokens.audiences.length === 0 ? [needed(audiences.name, 'for other services')] : []),
  ];
}
