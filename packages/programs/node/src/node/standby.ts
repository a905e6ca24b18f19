/** Loads the code for two sites. The broker asks for it when the cluster is paired, or at the first call that pairs it. */
import type { Platform } from '@ottla/base';
import type { BrokerOptions } from '@ottla/broker';
import type { NodeSettings } from '../settings/node-settings.ts';

export function standbyOf(platform: Platform, settings: NodeSettings): BrokerOptions['standby'] {
  return async (parts) => {
    const [{ NodeStandby }, { sourceSecurity }] = await Promise.all([
      import('@ottla/standby'),
      import('../security/source-security.ts'),
    ]);
    return new NodeStandby({ ...platform, ...parts, security: sourceSecurity(settings, 'pair') });
  };
}
