/** The unmodified tests of franz-go for share groups, against a node. */
import { mkdirSync } from 'node:fs';
import { expect } from 'vitest';
import { hasProgram, root, runToEnd } from '../../support/processes.ts';
import type { Found } from '../../support/requirements.ts';
import { sized } from '../../support/settings.ts';
import { expectExit, testWithNode } from '../../support/test.ts';

const franzGo = 'github.com/twmb/franz-go@v1.22.6';
/** As docs/reference/kafka-compatibility.md says. One missing API lowers it by many versions. */
const guessedVersion = 'at least v3.9';
const goTests = ['TestShareGroupETL', 'TestShareGroupAckOnClose', 'TestShareGroupOffsetsAdmin'];
const folder = `${root}.cache/e2e-go`;

const test = testWithNode();

test('franz-go guesses the documented version of Kafka', async ({ need, node }) => {
  const command = ['go', 'run', `${root}test-e2e/applications/queues/version-guess.go`, node.kafkaBootstrap()];

  const { stdout, stderr } = await runToEnd(command, { cwd: need(await findSource()) });

  expect(stdout, stderr).toBe(guessedVersion);
});

test('the share tests of franz-go pass', async ({ need, node }) => {
  const cwd = need(await findSource());
  const program = `${folder}/franz-go.test`;
  expectExit(await runToEnd(['go', 'test', '-c', '-vet=off', '-o', program, './pkg/kgo'], { cwd }));
  const records = String(sized(100_000, 5_000));
  const env = { KGO_SEEDS: node.kafkaBootstrap(), KGO_TEST_RF: '1', KGO_TEST_RECORDS: records, KGO_LOG_LEVEL: 'none' };

  const { stdout, stderr } = await runToEnd([program, '-test.v', '-test.run', `^(${goTests.join('|')})$`], { env });

  // A test that skips itself counts as failed.
  const passed = goTests.filter((name) => stdout.includes(`--- PASS: ${name} `));
  expect(passed, (stdout + stderr).slice(-4_000)).toEqual(goTests);
});

/** The folder of the module. Go downloads it once. */
async function findSource(): Promise<Found<string>> {
  if (!hasProgram('go')) return { missing: 'Go is not installed' };
  mkdirSync(folder, { recursive: true });
  const downloaded = await runToEnd(['go', 'mod', 'download', '-json', franzGo], { cwd: folder, timeoutMs: 300_000 });
  expectExit(downloaded);
  return { found: (JSON.parse(downloaded.stdout) as { readonly Dir: string }).Dir };
}
