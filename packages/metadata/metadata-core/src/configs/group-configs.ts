/** The configs of consumer groups, and the settings of a node that bound them. Names and defaults are Kafka's. */
import type { NumberSetting, SettingDeclaration } from '@ottla/base';
import { shareConfigs } from './share-configs.ts';

/** A config of a group. Without a value, the setting of the node applies whose name is `group.` and this name. */
export interface GroupConfig {
  readonly declaration: NumberSetting;
  readonly min: NumberSetting;
  readonly max: NumberSetting;
}

function groupConfig(
  suffix: string,
  documentation: string,
  values: { readonly default: number; readonly min: number; readonly max: number },
): GroupConfig {
  const name = `consumer.${suffix}`;
  const range = {
    kind: 'duration',
    min: 1,
    max: 2_147_483_647,
    boundReason: 'the protocol has 31 bits for it',
  } as const;
  const bound = (side: 'min' | 'max', word: string): NumberSetting => ({
    ...range,
    name: `group.consumer.${side}.${suffix}`,
    documentation: `The ${word} value allowed for the ${name} group config. The value of group.${name} is always allowed, even if it is beyond this limit.`,
    default: values[side],
    applies: 'restart',
  });
  return {
    declaration: { ...range, name, documentation, default: values.default, applies: 'dynamic' },
    min: bound('min', 'smallest'),
    max: bound('max', 'largest'),
  };
}

/** The configs by their names in the code. They apply to members with server-side assignment. */
export const groupConfigs: Readonly<Record<'sessionTimeoutMs' | 'heartbeatMs', GroupConfig>> = {
  sessionTimeoutMs: groupConfig(
    'session.timeout.ms',
    'How long a member of this group can go without sending a heartbeat before its partitions are reassigned to other members.',
    { default: 45_000, min: 45_000, max: 60_000 },
  ),
  heartbeatMs: groupConfig('heartbeat.interval.ms', 'The interval at which members of this group send heartbeats.', {
    default: 5_000,
    min: 5_000,
    max: 15_000,
  }),
};

/** The declarations by the names of the configs. */
export const groupConfigsByName: ReadonlyMap<string, SettingDeclaration> = new Map(
  [...Object.values(groupConfigs).map(({ declaration }) => declaration), ...Object.values(shareConfigs)].map(
    (declaration) => [declaration.name, declaration],
  ),
);
