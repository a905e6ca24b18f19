/** What the operator gives to the mirrors of a node. */
import { type ListSetting, type ResolvedSettings, type StringSetting, settingValue } from '@ottla/base';

const secretKeyCharsMin = 32;

export const mirrorSettings: { readonly secretKey: StringSetting; readonly tokenProviders: ListSetting } = {
  secretKey: {
    name: 'mirror.secret.key',
    documentation:
      'A random secret for encrypting the passwords and keys that mirrors use. Use the same value on all nodes. You can generate one with `openssl rand -hex 32`. A mirror that logs in to its source needs this key, and so does a standby with client certificates. A one-node primary that has lost its volume also verifies its standby with this key.',
    kind: 'string',
    default: '',
    charsMax: 4_096,
    sensitive: true,
    applies: 'restart',
  },
  tokenProviders: {
    name: 'mirror.token.providers',
    documentation:
      "Modules that provide OAUTHBEARER tokens for mirrors, each written as `NAME=/path/to/module.mjs`. A mirror selects a module by its NAME, and can only use the modules listed here. For each login, the module's default export is called with the broker's `{ host, port }`, and must return the token or `{ token }`.",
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
