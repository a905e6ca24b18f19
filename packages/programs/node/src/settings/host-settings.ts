/** The settings for several brokers on one host, and the rule for their ids. */
import { type NumberSetting, type ResolvedSettings, type StringSetting, settingValue } from '@ottla/base';
import { brokerIdStep, brokersPerHostMax } from '../limits.ts';

export interface HostSettingDeclarations {
  readonly brokers: StringSetting;
  readonly brokersPortStep: NumberSetting;
  readonly peerHost: StringSetting;
}

export const hostSettings: HostSettingDeclarations = {
  brokers: {
    name: 'brokers',
    documentation: `The number of brokers that \`ottla start\` runs on this machine, each in its own process: 1 to ${brokersPerHostMax}, or \`auto\`. \`auto\` runs one broker for every two cores, but at most one per GiB of memory. If you lower the number, the replicas are first moved to the remaining brokers.`,
    kind: 'string',
    default: '1',
    applies: 'restart',
  },
  brokersPortStep: {
    name: 'brokers.port.step',
    documentation:
      'The port offset between the brokers on one machine. Each broker adds this number to the Kafka, gRPC and peer ports of the previous broker. This also applies to named listeners and advertised ports.',
    kind: 'int',
    default: 10,
    min: 1,
    max: 65_535,
    boundReason: 'the distance between two TCP ports',
    applies: 'restart',
  },
  peerHost: {
    name: 'peer.host',
    documentation:
      'The address that the peer port listens on, and that other nodes connect to. If empty, the port listens on `host`, and other nodes connect to the advertised host.',
    kind: 'string',
    default: '',
    charsMax: 255,
    applies: 'restart',
  },
};

/** The value of `brokers`. NaN if it is no number. */
export function wantedBrokers(resolved: ResolvedSettings): number | 'auto' {
  const text = settingValue(resolved, hostSettings.brokers).trim().toLowerCase();
  if (text === 'auto') return text;
  return /^\d+$/.test(text) ? Number(text) : Number.NaN;
}

/** Returns one sentence for each mistake. */
export function brokerCountProblems(resolved: ResolvedSettings, roles: readonly string[]): readonly string[] {
  const wanted = wantedBrokers(resolved);
  if (wanted === 'auto' || wanted === 1) return [];
  const text = settingValue(resolved, hostSettings.brokers);
  if (!(wanted > 1 && wanted <= brokersPerHostMax))
    return [`brokers is "${text}"; it must be a number from 1 to ${brokersPerHostMax}, or auto.`];
  if (roles.includes('broker')) return [];
  return [
    `brokers is ${wanted}, but this node has only the role metadata: add broker to its roles, or set brokers to 1.`,
  ];
}

/** The id of a broker of a host. The first one has the index 0. */
export function brokerIdAt(firstId: number, index: number): number {
  return firstId + index * brokerIdStep;
}

/** The reverse of `brokerIdAt`. Undefined for an id that no further broker can have. */
export function firstBrokerIdOf(id: number): number | undefined {
  return id >= brokerIdStep && id < brokersPerHostMax * brokerIdStep ? id % brokerIdStep : undefined;
}
