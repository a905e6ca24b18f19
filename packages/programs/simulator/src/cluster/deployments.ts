/** How a cluster is set up: as the chart or an overlay does it, or with each setting given in a different file or variable. */
import type { SeededRandomness } from '@ottla/testing';

interface Preset {
  /** Nodes that have only the role `metadata`. 0: the three first brokers vote. */
  readonly metadataNodes: number;
  /** Of all nodes. */
  readonly settings: Readonly<Record<string, string>>;
}

const replicated = { 'default.replication.factor': '3', 'min.insync.replicas': '2' };

/** What `deploy/` has for three brokers. A test compares them with its files. */
export const presets: Readonly<Record<'chart' | 'small' | 'production', Preset>> = {
  chart: { metadataNodes: 0, settings: replicated },
  small: { metadataNodes: 0, settings: replicated },
  production: { metadataNodes: 3, settings: replicated },
};

export function drawPreset(chance: SeededRandomness): Preset {
  return chance.pick(Object.values(presets));
}

/** Three configs in the metadata, and the settings of all nodes or only of the brokers. */
export const settingSources = ['topic', 'all-brokers', 'each-broker', 'nodes', 'broker-nodes'] as const;
export type SettingSource = (typeof settingSources)[number];
