/** Planted bugs in the rules of deletion. */
import { decideStarts } from '@ottla/log';
import { VirtualTime } from '@ottla/testing';
import type { ClusterPlant } from '../cluster/plants/cluster-plant.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';

const latestTrueMs = new VirtualTime().clock.wallMs() + 600_000;
const anyClock = { 'clock.skew.max.ms': String(1000 * 86_400_000), 'clock.jump.wait.ms': '0' };

export interface DeletionPlant extends ClusterPlant, Pick<ClusterSwarm, 'settings'> {
  /** They replace the drawn configs of each topic. */
  readonly topicConfigs?: Readonly<Record<string, string>>;
}

export const deletionPlants: readonly DeletionPlant[] = [
  {
    name: 'start-from-local-files',
    mistake: 'after the first upload, a tiered leader takes the start of its files for the start of the partition',
    swarm: {},
    deletionRule: (facts) => {
      const isFirst = facts.config.tiers !== undefined && facts.archive?.startOffset === 0 && facts.localStart > 0;
      const starts = decideStarts(facts);
      return isFirst ? { ...starts, metadata: { from: 0, to: facts.localStart, reason: 'size' } } : starts;
    },
  },
  {
    name: 'follower-uses-own-clock',
    mistake: 'followers apply retention by their own clocks',
    swarm: {},
    settings: anyClock,
    // An unchecked clock also harms stamps and compaction. The checker would report that, with or without this mistake.
    topicConfigs: {
      'message.timestamp.type': 'CreateTime',
      'min.compaction.lag.ms': '0',
      'delete.retention.ms': String(1000 * 86_400_000),
    },
    deletionRule: (facts) => {
      // A leader still pauses, so the loss is that of a follower.
      const nowMs = facts.leads && facts.nowMs > latestTrueMs ? -Infinity : facts.nowMs;
      return decideStarts({ ...facts, nowMs, leads: true });
    },
  },
  { name: 'unchecked-clock', mistake: 'a node trusts its clock', swarm: {}, settings: anyClock },
  {
    name: 'deletes-unfinished-jobs',
    mistake: 'retention ignores retention.keep.unfinished',
    swarm: {},
    deletionRule: (facts) => decideStarts({ ...facts, finishedEnd: Infinity }),
  },
];
