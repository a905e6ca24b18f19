/** What the operator gives to the mirror links of a node. */
import { type ListSetting, type ResolvedSettings, type StringSetting, settingValue } from '@ottla/base';

const secretKeyCharsMin = 32;

export const mirrorSettings: { readonly secretKey: StringSetting; readonly tokenProviders: ListSetting } = {
  secretKey: {
    name: 'mirror.secret.key',
    documentation:
      'Random text, the same on all nodes, that encrypts the passwords and keys of mirrors. `openssl rand -hex 32` makes one. Empty: a random key is stored with each mirror, so whoever has a data directory or a backup can decrypt them.',
    kind: 'string',
    default: '',
    charsMax: 4_096,
    sensitive: true,
    applies: 'restart',
  },
  tokenProviders: {
    name: 'mirror.token.providers',
    documentation:
      'Modules that give mirrors their tokens for OAUTHBEARER, each as `NAME=/path/to/module.mjs`. A mirror can use only these, by NAME. The default export is called for each login with `{ host, port }` of the broker, and returns the token or `{ token }`.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
};

/** One sentence for each mistake. */
export function mirrorSettingProblems(resolved: ResolvedSettings): string[] {
  const { secretKey, tokenProviders } = mirrorSettings;
  const problems = settingValue(resolved, tokenProviders)
    .filter((entry) => !/^[\w.-]+=\S/.test(entry))
    .map((entry) => `${tokenProviders.name} has "${entry}". Write each provider as NAME=/path/to/module.mjs.`);
  const { length } = settingValue(resolved, secretKey).trim();
  if (length > 0 && length < secretKeyCharsMin)
    problems.push(
      `${secretKey.name} needs at least ${secretKeyCharsMin} random characters. \`openssl rand -hex 32\` makes them.`,
    );
  return problems;
}
