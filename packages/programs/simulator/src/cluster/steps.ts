/**
 * The protocol steps after which the fault injector can crash machines. They come from the log of the nodes and from the calls of the
 * replication rules, so the nodes need no switch for them.
 */
import type { BrokerId } from '@ottla/base';
import type { ReplicationRules } from '@ottla/replication';

/** For example, a leader has proposed a new ISR, but the metadata does not contain it yet. */
export const stepKinds = [
  'leader-opened',
  'isr-proposed',
  'isr-changed',
  'truncated',
  'registered',
  'metadata-leader',
] as const;
export type StepKind = (typeof stepKinds)[number];

export interface Step {
  readonly kind: StepKind;
  /** The broker that a new ISR adds. */
  readonly joining?: BrokerId | undefined;
  /** The members that a new ISR omits because they are not in sync. */
  readonly lagging?: readonly BrokerId[];
  /** The same array object as in the leader's metadata. The rules get no topic name, so its identity tells the partition. */
  readonly replicas?: readonly BrokerId[];
}

/** Machines lose power soon after the next step of this kind. */
export interface Trap {
  readonly kind: StepKind;
  /** `here`: the node that has taken the step. `joining`: the broker that a new ISR adds. */
  readonly victim: 'here' | 'joining' | 'other' | 'all';
  /** Whether the node can send nothing to others for a while, so that its last request arrives late. */
  readonly stalls: boolean;
  /** The shortest and the longest stall. Default: 100 to 1500. */
  readonly stallMs?: readonly [number, number];
}

const events: ReadonlyMap<string, StepKind> = new Map([
  ['isr.changed', 'isr-changed'],
  ['replica.truncated', 'truncated'],
  ['broker.registered', 'registered'],
  ['metadata.leadership', 'metadata-leader'],
]);

/** The step that an event in the log of a node reports, if any. */
export function stepOfEvent(event: string): Step | undefined {
  const kind = events.get(event);
  return kind === undefined ? undefined : { kind };
}

/** Reports the steps that these rules take. Changes nothing else. */
export function watchedRules(rules: ReplicationRules, stepped: (step: Step) => void): ReplicationRules {
  return {
    ...rules,
    openLeader: (options) => {
      const state = rules.openLeader(options);
      if (options.isr.size > 1) stepped({ kind: 'leader-opened' });
      return state;
    },
    nextIsr: (leader, state, check) => {
      const isr = rules.nextIsr(leader, state, check);
      if (isr === undefined) return undefined;
      const joining = isr.find((member) => !leader.isr.has(member));
      const lagging = [...leader.isr].filter((member) => !isr.includes(member));
      stepped({ kind: 'isr-proposed', joining, lagging, replicas: check.replicas });
      return isr;
    },
  };
}
