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
import { issuerProblems, issuersOf, type TokenSettings, text, tokenSettingDeclarations } from './token-settings.ts';

const passwordMechanisms: readonly SaslMechanism[] = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

const mechanisms: ListSetting<SaslMechanism> = {
  kind: 'list',
  name: 'sasl.enabled.mechanisms',
  documentation:
    'The SASL mechanisms for listeners that require a login. Over gRPC and HTTP, OAUTHBEARER enables Bearer authentication, and any other mechanism enables Basic authentication. If empty, PLAIN and both SCRAM mechanisms are enabled, plus OAUTHBEARER if `sasl.oauthbearer.jwks.endpoint.url` or `sasl.oauthbearer.issuers` is set.',
  default: [],
  allowed: [...passwordMechanisms, 'OAUTHBEARER'],
  applies: 'restart',
  recorded: true,
};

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
  ...tokenSettingDeclarations,
  sessionMsMax,
  failureDelayMs,
];

export interface LoginSettings {
  readonly mechanisms: readonly SaslMechanism[];
  readonly adminPasswordFile: string | undefined;
  /** The password of each user in `sasl.users`. */
  readonly users: ReadonlyMap<string, string>;
  /** Empty if tokens are refused. */
  readonly issuers: readonly TokenSettings[];
  /** Infinity if there is no limit. */
  readonly sessionMsMax: number;
  readonly failureDelayMs: number;
}

export function loginSettings(resolved: ResolvedSettings): LoginSettings {
  const issuers = issuersOf(resolved);
  const listed = [...settingValue(resolved, users).matchAll(userPattern)];
  const named = settingValue(resolved, mechanisms);
  const all: readonly SaslMechanism[] =
    issuers.length === 0 ? passwordMechanisms : [...passwordMechanisms, 'OAUTHBEARER'];
  const enabled = named.length > 0 ? named : all;
  return {
    mechanisms: enabled,
    adminPasswordFile: settingValue(resolved, adminPasswordFile) || undefined,
    users: new Map(listed.map(([, name = '', password = '']) => [name, password.replace(/\\(.)/g, '$1')])),
    issuers: enabled.includes('OAUTHBEARER') ? issuers : [],
    sessionMsMax: settingValue(resolved, sessionMsMax) || Infinity,
    failureDelayMs: settingValue(resolved, failureDelayMs),
  };
}

/** One sentence for each of these settings that does not fit the others. */
export function loginSettingProblems(resolved: ResolvedSettings): string[] {
  if (/[^\s,;]/.test(settingValue(resolved, users).replace(userPattern, '')))
    return [`${users.name} must look like alice="secret" bob="other", with the quotes, and no password may be empty.`];
  const named = settingValue(resolved, mechanisms);
  if (named.length > 0 && !named.includes('OAUTHBEARER')) return [];
  const problems = issuerProblems(resolved);
  if (problems.length > 0 || named.length === 0 || issuersOf(resolved).length > 0) return problems;
  return [`${mechanisms.name} has OAUTHBEARER, which needs sasl.oauthbearer.jwks.endpoint.url.`];
}
