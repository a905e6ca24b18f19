import type { Finding } from '@ottla/admin';
import { expect, test } from 'vitest';
import { findingsText } from '../../src/output/findings.ts';

function finding(level: Finding['level'], check: string, node: number | undefined, found: string): Finding {
  return { level, check, node, found, remedy: level === 'ok' ? undefined : `mend the ${check}` };
}

const passed = [finding('ok', 'clocks', undefined, 'equal'), finding('ok', 'reads', 1, 'by sendfile')];

test('a healthy cluster gets two lines', () => {
  expect(findingsText(passed, false)).toEqual(['2 checks passed; --all lists them', '0 problems, 0 warnings']);
});

test('problems come first, and equal rows and advice stand once for all their nodes', () => {
  const findings = [
    ...passed,
    ...[1, 2].flatMap((node) => [
      finding('warning', 'logins', node, 'none'),
      finding('warning', 'disk', node, `${node}0 ms`),
    ]),
    finding('problem', 'brokers', undefined, 'out of service: 3'),
  ];

  expect(findingsText(findings, false)).toEqual([
    '         check    node  found',
    'PROBLEM  brokers  -     out of service: 3',
    'WARNING  logins   1,2   none',
    'WARNING  disk     1     10 ms',
    'WARNING  disk     2     20 ms',
    '',
    'brokers: mend the brokers',
    'logins of nodes 1, 2: mend the logins',
    'disk of nodes 1, 2: mend the disk',
    '',
    '2 checks passed; --all lists them',
    '1 problem, 3 warnings',
  ]);
});

test('a check that passed is listed on request, and a node that was left out always', () => {
  const skipped = finding('ok', 'not examined', undefined, 'node 4');

  expect(findingsText(passed, true).join('\n')).toMatch(/^ok +reads +1 +by sendfile$/m);
  expect(findingsText([...passed, skipped], false).join('\n')).toMatch(/^ok +not examined +- +node 4$/m);
});
