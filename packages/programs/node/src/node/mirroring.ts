/** Loads the code for mirrors. The broker asks for it when the cluster has a mirror, or at the first call about one. */
import type { Platform } from '@ottla/base';
import type { BrokerOptions } from '@ottla/broker';
import type { NodeSettings } from '../settings/node-settings.ts';

export function mirroringOf(platform: Platform, settings: NodeSettings): BrokerOptions['mirroring'] {
  return async (parts) => {
    const [{ NodeMirroring }, { sourceSecurity }, { httpGet }] = await Promise.all([
      import('@ottla/mirror'),
      import('../security/source-security.ts'),
      import('./http-get.ts'),
    ]);
    return new NodeMirroring({ ...platform, ...parts, security: sourceSecurity(settings) }, httpGet);
  };
}
