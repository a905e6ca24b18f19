/** The report of `ottla doctor`: what is wrong, what to do about it, and a summary. */
import type { Finding } from '@ottla/admin';
import { counted, nodesText } from '@ottla/base';
import { table } from './table.ts';

const levels = ['problem', 'warning', 'ok'] as const;
const marks = { ok: 'ok', warning: 'WARNING', problem: 'PROBLEM' } as const;

/** A node that was left out must not look healthy, and operators run the command to learn whether they can stop a node. */
const alwaysShown = new Set(['not examined', 'fault tolerance']);

/** Equal findings of several nodes, merged into one. `nodes` is empty for a finding about the whole cluster. */
interface Merged extends Omit<Finding, 'node'> {
  readonly nodes: readonly number[];
}

/** The lines of the report: the problems, then the warnings, and with `all` the checks that passed. */
export function findingsText(findings: readonly Finding[], all: boolean): readonly string[] {
  const shown = levels
    .flatMap((level) => findings.filter((finding) => finding.level === level))
    .filter(({ level, check }) => all || level !== 'ok' || alwaysShown.has(check));
  const rows = merged(shown, ({ level, found }) => `${level} ${found}`);
  const cells = rows.map(({ level, check, nodes, found }) => [marks[level], check, nodes.join(',') || '-', found]);
  const advice = merged(shown, ({ remedy }) => remedy ?? '').flatMap(({ check, nodes, remedy }) =>
    remedy === undefined ? [] : `${check}${nodes.length === 0 ? '' : ` of ${nodesText(nodes)}`}: ${remedy}`,
  );
  const countOf = (level: Finding['level']): string => counted(rows.filter((row) => row.level === level).length, level);
  return [
    ...(rows.length === 0 ? [] : table(['', 'check', 'node', 'found'], cells).split('\n')),
    ...(advice.length === 0 ? [] : [...advice, '']),
    ...(all ? [] : [`${counted(findings.length - shown.length, 'check')} passed; --all lists them`]),
    `${countOf('problem')}, ${countOf('warning')}`,
  ];
}

/** Joins the findings of one check that have the same text, in the order of their first appearance. */
function merged(findings: readonly Finding[], textOf: (finding: Finding) => string): readonly Merged[] {
  const byText = new Map<string, Merged>();
  for (const finding of findings) {
    const key = `${finding.check}: ${textOf(finding)}`;
    const nodes = new Set(byText.get(key)?.nodes);
    if (finding.node !== undefined) nodes.add(finding.node);
    byText.set(key, { ...finding, nodes: [...nodes] });
  }
  return [...byText.values()];
}
