import { type Platform, settingValue } from '@ottla/base';
import { invalidSettings } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { protectionTitles, securityOfNode } from '../settings/protections.ts';
import { storageSettings } from '../settings/storage-settings.ts';
import type { NodeIdentity } from './identity/identity.ts';

/**
 * Throws a `NodeError` if a restored node would protect its records less than the old cluster did, unless its settings allow that.
 * Returns true if it was restored and has all these protections.
 */
export function checkRestoredSecurity(
  { logger }: Pick<Platform, 'logger'>,
  settings: NodeSettings,
  { protections }: NodeIdentity,
): boolean {
  if (protections === undefined) return false;
  const own = securityOfNode(settings).protections;
  const missing = protectionTitles(protections.filter((name) => !own.includes(name)));
  if (missing.length === 0) return true;
  const { allowOpen } = storageSettings;
  const message = `this node was restored from a cluster that had protections which its settings lack: ${missing.join(', ')}`;
  if (!settingValue(settings.resolved, allowOpen))
    throw invalidSettings(
      `${message}. Start it with the security settings of the old nodes, or with those from "ottla security init DIR". To serve the records without these protections, add --set ${allowOpen.name}=true`,
    );
  logger.warn('restore.less_protected', { message });
  return false;
}
