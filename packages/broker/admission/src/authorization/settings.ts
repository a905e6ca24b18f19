/** The settings of the authorizer, with Kafka's names. */
import {
  type BooleanSetting,
  type EnumSetting,
  type ResolvedSettings,
  type SettingDeclaration,
  type StringSetting,
  settingValue,
} from '@ottla/base';

const superUsers: StringSetting = {
  kind: 'string',
  name: 'super.users',
  documentation:
    'The users who may do everything, separated by semicolons: User:admin;User:root. If it is set, the node enforces ACLs for all other users. Clients without a login are User:ANONYMOUS.',
  default: '',
  applies: 'restart',
};
const authorizerClass: EnumSetting = {
  kind: 'enum',
  name: 'authorizer.class.name',
  documentation: "With one of Kafka's authorizers, the node enforces ACLs even if super.users is empty.",
  default: '',
  allowed: ['', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'kafka.security.authorizer.AclAuthorizer'],
  applies: 'restart',
};
const allowsWithoutAcls: BooleanSetting = {
  kind: 'boolean',
  name: 'allow.everyone.if.no.acl.found',
  documentation: 'Whether all users may use a resource that has no ACL at all, for any user.',
  default: false,
  applies: 'restart',
};

export const authorizerSettingDeclarations: readonly SettingDeclaration[] = [
  superUsers,
  authorizerClass,
  allowsWithoutAcls,
];

export interface AuthorizerSettings {
  /** If false, every client may do everything. */
  readonly isEnforced: boolean;
  /** Names without `User:`. */
  readonly superUsers: ReadonlySet<string>;
  readonly allowsWithoutAcls: boolean;
}

/** A super user may be written without `User:`. Commas do not separate, because the names of certificates have them. */
export function authorizerSettings(resolved: ResolvedSettings): AuthorizerSettings {
  const listed = settingValue(resolved, superUsers).trim();
  const names = listed.split(';').map((name) => name.trim().replace(/^User:/, ''));
  return {
    isEnforced: listed !== '' || settingValue(resolved, authorizerClass) !== '',
    superUsers: new Set(names.filter((name) => name !== '')),
    allowsWithoutAcls: settingValue(resolved, allowsWithoutAcls),
  };
}
