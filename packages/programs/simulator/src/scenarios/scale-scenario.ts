import { simulateScale } from '../scale/simulate-scale.ts';
import type { Scenario } from './scenario.ts';

const size = { racks: 5, hostsPerRack: 5, brokersPerHost: 4, topics: 100, partitionsPerTopic: 200, writtenEvery: 10 };

/** 100 brokers with 20,000 partitions. One seed takes minutes, so bugs are planted only in the small cluster of its test. */
export const scaleScenario: Scenario = {
  name: 'scale',
  plants: [],
  run: async (seed, { keepAll = false }) => {
    const { timeline, violations, ...figures } = await simulateScale({ seed, keepAll, ...size });
    const steps = figures.steps.map(
      ({ name, virtualMs, entries, slowestWriteMs, ledMax }) =>
        `${name}: ${virtualMs} virtual ms, ${entries} Raft entries, slowest write ${slowestWriteMs} ms, a broker leads up to ${ledMax}`,
    );
    const summary = [`${figures.acknowledgedRecords} acknowledged`, ...steps].join('\n  ');
    return { seed, hash: timeline.hash, violations, figures, summary, lines: (count) => timeline.last(count) };
  },
};
