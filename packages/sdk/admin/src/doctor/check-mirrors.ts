/** Links that fail, lag or are paused, and producers that still write to the source of a promoted topic. */
import { counted } from '@ottla/base';
import { mirrorLagWarningMs } from '../limits.ts';
import type { MirrorStatus } from '../mirrors/mirror-types.ts';
import { type Finding, fine } from './finding.ts';

export function checkMirror({ name, source, state, topics, notices, lagMs }: MirrorStatus): Finding {
  const finding = (level: Finding['level'], found: string, remedy: string): Finding => {
    return { level, check: 'mirrors', node: undefined, found: `link ${name}: ${found}`, remedy };
  };
  const [problem] = [
    ...notices.filter(({ blocks }) => blocks).map(({ message }) => message),
    ...topics.flatMap((topic) =>
      topic.partitions.flatMap((one) =>
        one.problem === undefined ? [] : [`${topic.name}-${one.partition}: ${one.problem}`],
      ),
    ),
  ];
  if (problem !== undefined) return finding('problem', problem, `"ottla mirror status ${name}" lists all its problems`);
  if (state === 'promoted') return fine('mirrors', undefined, `link ${name}: all topics are promoted`);
  if (state === 'paused')
    return finding(
      'warning',
      'paused, and the source may delete records before they are copied',
      `run "ottla mirror resume ${name}"`,
    );
  if (lagMs !== undefined && lagMs >= mirrorLagWarningMs) {
    const remedy = `if the lag in "ottla mirror status ${name}" does not shrink, raise --rate or the link's quota at the source`;
    return finding('warning', `${Math.round(lagMs / 1000)} s behind ${source}`, remedy);
  }
  return fine('mirrors', undefined, `link ${name}: mirrors ${counted(topics.length, 'topic')} of ${source}`);
}
