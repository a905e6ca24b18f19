import { pbkdf2Sync } from 'node:crypto';
import { type Hashing, resolveSettings } from '@ottla/base';
import { sourceSecurity } from '../../../programs/node/src/security/source-security.ts';
import { mirrorSettings } from '../../../programs/node/src/settings/mirror-settings.ts';
import type { SourceSecurity } from '../src/index.ts';

/** Virtual time does not wait for other threads, so passwords are hashed in this one. */
const derive: Hashing['derive'] = async (algorithm, password, salt, iterations) =>
  pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm);

/** That of a node with these settings. */
export function securityOf(settings: Readonly<Record<string, string>> = {}): SourceSecurity {
  const texts = new Map(Object.entries(settings));
  const security = sourceSecurity({
    resolved: resolveSettings(Object.values(mirrorSettings), [{ name: 'test', texts }]),
  });
  return { ...security, hashing: { ...security.hashing, derive } };
}
