import type { Platform } from '@ottla/base';
import { type LoginOptions, loginSettings } from '@ottla/broker';
import { nodeHashing } from '@ottla/platform-node';
import type { NodeSettings } from '../settings/node-settings.ts';
import { createTokenVerifier } from './token-verifier.ts';

/** What the broker of a node needs for logins. */
export function loginOptions(
  settings: NodeSettings,
  platform: Pick<Platform, 'clock' | 'timers' | 'logger'>,
): LoginOptions {
  const { issuers } = loginSettings(settings.resolved);
  return {
    hashing: nodeHashing,
    verifyToken: issuers.length === 0 ? undefined : createTokenVerifier(issuers, platform),
    isSecured: settings.security.isSecured,
  };
}
