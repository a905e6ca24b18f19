/** Mirrors that fail, lag or are paused, and producers that still write to the source of a promoted topic. */
import { counted, messageOf } from '@ottla/base';
import { mirrorLagWarningMs } from '../limits.ts';
import type { MirrorAdmin } from '../mirrors/mirror-admin.ts';
import type { MirrorNotice, MirrorStatus } from '../mirrors/mirror-types.ts';
import { type Finding, fine } from './finding.ts';

export async function checkMirrors(mirrors: Pick<MirrorAdmin, 'names' | 'status'>): Promise<Finding[]> {
  // The other checks report a cluster that does not respond.
  const names = await mirrors.names().catch(() => []);
  const findings = await Promise.all(
    names.map((name) => mirrors.status(name).then(findingsOf, (error: unknown) => [unknownState(name, error)])),
  );
  return findings.flat();
}

function findingsOf(status: MirrorStatus): Finding[] {
  const first = checkMirror(status);
  const others = [...status.notices, ...topicProblems(status.topics)]
    .filter(({ blocks, warns, message }) => (blocks || warns === true) && !first.found.endsWith(message))
    .map(
      ({ blocks, message }): Finding => ({
        ...first,
        level: blocks ? 'problem' : 'warning',
        found: `mirror ${status.name}: ${message}`,
        remedy: `see "ottla mirror status ${status.name}"`,
      }),
    );
  return [first, ...others];
}

/** One notice for each distinct problem text, because all topics report the same problem when the source is unreachable. */
function topicProblems(topics: MirrorStatus['topics']): MirrorNotice[] {
  const partitionsByProblem = new Map<string, string[]>();
  for (const { name, partitions } of topics) {
    const failing = partitions.find(({ problem }) => problem !== undefined);
    if (failing?.problem === undefined) continue;
    partitionsByProblem.getOrInsert(failing.problem, []).push(`${name}-${failing.partition}`);
  }
  return [...partitionsByProblem].map(([problem, keys]) => ({
    kind: 'topic',
    name: '',
    message: `${keys.join(', ')}: ${problem}`,
    blocks: true,
  }));
}

function unknownState(name: string, error: unknown): Finding {
  return {
    level: 'problem',
    check: 'mirrors',
    node: undefined,
    found: `mirror ${name}: its state is unknown, and offsets may not be copied: ${messageOf(error)}`,
    remedy: `check the active broker with the lowest id, which coordinates the mirrors; then run "ottla mirror status ${name}"`,
  };
}

function checkMirror({ name, source, state, topics, notices, lagMs }: MirrorStatus): Finding {
  const finding = (level: Finding['level'], found: string, remedy: string): Finding => {
    return { level, check: 'mirrors', node: undefined, found: `mirror ${name}: ${found}`, remedy };
  };
  const problem = [...notices, ...topicProblems(topics)].find(({ blocks }) => blocks)?.message;
  if (problem !== undefined) return finding('problem', problem, `"ottla mirror status ${name}" lists all its problems`);
  if (state === 'promoted') return fine('mirrors', undefined, `mirror ${name}: all topics are promoted`);
  if (state === 'paused')
    return finding(
      'warning',
      'paused, and the source may delete records before they are copied',
      `run "ottla mirror resume ${name}"`,
    );
  if (lagMs !== undefined && lagMs >= mirrorLagWarningMs) {
    const remedy = `if the lag in "ottla mirror status ${name}" does not shrink, raise --rate or the mirror's quota at the source`;
    return finding('warning', `${Math.round(lagMs / 1000)} s behind ${source}`, remedy);
  }
  return fine('mirrors', undefined, `mirror ${name}: copies ${counted(topics.length, 'topic')} of ${source}`);
}
