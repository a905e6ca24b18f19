/** Loads the code for two sites. The broker asks for it when the cluster is paired, or at the first call that pairs it. */
import type { Platform } from '@ottla/base';
import type { BrokerOptions } from '@ottla/broker';
import { type KeyedNode, pairProofFor } from './identity/pair-proof.ts';

export function standbyOf(platform: Platform, node: KeyedNode): BrokerOptions['standby'] {
  return async (parts) => {
    const [{ NodeStandby }, { sourceSecurity }] = await Promise.all([
      import('@ottla/standby'),
      import('../security/source-security.ts'),
    ]);
    return new NodeStandby({
      ...platform,
      ...parts,
      security: sourceSecurity(node.settings, 'pair'),
      pairProofFor: (call) => pairProofFor(node, call),
    });
  };
}
