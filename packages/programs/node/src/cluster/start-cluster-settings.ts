/** The entries in the `settings` of `startCluster` that cannot have the same value on each node, or that have an option of their own. */
import { formatSetting } from '@ottla/base';
import type { NodePorts } from '../node/ports-file.ts';
import { invalidSettings } from '../node-error.ts';
import { nodeSettings } from '../settings/node-settings.ts';
import type { StartClusterOptions } from './cluster-options.ts';

/** As for the brokers of one host, so that the default ports 9092 to 9095 do not collide. */
const portStep = 10;

/** Takes `host` and `dataDir` from the settings, unless they are given. Throws a `NodeError` for a setting that the cluster chooses. */
export function withSettingsAsOptions(options: StartClusterOptions): StartClusterOptions {
  for (const setting of [nodeSettings.nodeId, nodeSettings.roles, nodeSettings.metadataNodes])
    if (settingIn(options, setting) !== undefined)
      throw invalidSettings(
        `startCluster sets ${setting.name} for each node; remove it from settings, and use the brokers and metadataNodes options`,
      );
  const host = options.host ?? settingIn(options, nodeSettings.host);
  const dataDir = options.dataDir ?? settingIn(options, nodeSettings.dataDir);
  return { ...options, ...(host !== undefined && { host }), ...(dataDir !== undefined && { dataDir }) };
}

/** The ports that the options give to this node. A setting is the port of node 1, and 0 means a free one. */
export function chosenPorts(options: StartClusterOptions, nodeId: number): Partial<NodePorts> {
  const ports: Partial<Record<keyof NodePorts, number>> = {};
  for (const listener of ['kafka', 'grpc', 'peer', 'http'] as const) {
    const first = Number(settingIn(options, nodeSettings[`${listener}Port`]) ?? 0);
    if (first !== 0) ports[listener] = first + portStep * (nodeId - 1);
  }
  const { httpPort = 0 } = options;
  return nodeId === 1 && httpPort !== 0 ? { ...ports, http: httpPort } : ports;
}

export function settingIn({ settings }: StartClusterOptions, { name }: { readonly name: string }): string | undefined {
  const value = settings?.[name];
  return value === undefined ? undefined : formatSetting(value);
}
