/** The settings and the outages of a run, drawn from its seed. */
import type { SeededRandomness } from '@ottla/testing';
import { drawPreset, type SettingSource, settingSources } from '../cluster/deployments.ts';

/** `unclean.recovery.timeout.ms`. Every broker that is not late returns within it. */
export const waitMs = 30_000;

interface Given {
  readonly value: string;
  readonly source: SettingSource;
}

export interface Setup {
  readonly metadataNodes: number;
  /** Of all nodes. */
  readonly settings: Readonly<Record<string, string>>;
  readonly configs: Readonly<Record<'min.insync.replicas' | 'flush.policy' | 'unclean.leader.election.enable', Given>>;
  /** Whether elections compare the replicas' logs. If false, the cluster has the feature level of version 0.5.0. */
  readonly comparesLogs: boolean;
}

export function drawSetup(chance: SeededRandomness): Setup {
  const given = (...values: string[]): Given => ({ value: chance.pick(values), source: chance.pick(settingSources) });
  const preset = chance.chance(0.4) ? drawPreset(chance) : undefined;
  const presetMin = preset?.settings['min.insync.replicas'];
  return {
    metadataNodes: preset?.metadataNodes ?? chance.pick([0, 1, 1]),
    settings: preset?.settings ?? {},
    configs: {
      'min.insync.replicas': presetMin === undefined ? given('1', '1', '2') : { value: presetMin, source: 'nodes' },
      'flush.policy': given('group', 'os'),
      'unclean.leader.election.enable': given(String(chance.chance(0.1))),
    },
    comparesLogs: chance.chance(0.85),
  };
}

/** The configs with this source, under the names that they have there. */
export function configsFrom({ configs }: Setup, source: SettingSource): Record<string, string> {
  const given = Object.entries(configs).filter(([, config]) => config.source === source);
  const nameOf = (name: string): string => (name === 'flush.policy' && source !== 'topic' ? `log.${name}` : name);
  return Object.fromEntries(given.map(([name, { value }]) => [nameOf(name), value]));
}

/** What happens to one broker in an outage. */
export interface Fate {
  readonly end: 'none' | 'pause' | 'stop' | 'kill' | 'power-loss';
  readonly files: 'intact' | 'no-partition' | 'older-partition' | 'older-directory';
  /** The broker returns only after `waitMs`, when the election has stopped waiting for its log. */
  readonly isLate?: boolean;
}

/** Draws what happens to each broker, in the order of their failures. At most one is late, and at most one gets an older copy. */
export function drawFates(chance: SeededRandomness, { metadataNodes }: Setup): readonly Fate[] {
  // The indexes of the late broker and of the one with an older copy. A value outside 0 to 2 means that there is none.
  const late = chance.below(12);
  const restored = chance.pick([-1, -1, -1, -1, 0, 1, 2, 2]);
  return [0, 1, 2].map((index): Fate => {
    const isLate = index === late;
    if (index === restored) {
      // An older copy of a voter concerns the metadata. The manual replaces a partition only after a clean stop.
      const isWhole = metadataNodes > 0 && chance.chance(0.5);
      return isWhole
        ? { end: 'kill', files: 'older-directory', isLate }
        : { end: 'stop', files: 'older-partition', isLate };
    }
    const end = chance.pick([
      'none',
      'pause',
      'stop',
      'kill',
      'kill',
      'power-loss',
      'power-loss',
      'power-loss',
    ] as const);
    const losesFiles = end !== 'none' && end !== 'pause' && chance.chance(0.2);
    return { end, files: losesFiles ? 'no-partition' : 'intact', isLate: isLate && end !== 'none' };
  });
}
