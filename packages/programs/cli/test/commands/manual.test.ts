/** `ottla manual`, and the messages that refer to it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readTopics, topicsNamed } from '../../src/manual/topics.ts';
import { ottla } from '../typed.ts';

const packages = fileURLToPath(new URL('../../../../', import.meta.url));

const foldersIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? [join(folder, one.name)] : []));

/** The lines of all sources that are no comments. */
function codeLines(): string[] {
  return foldersIn(packages)
    .flatMap(foldersIn)
    .map((folder) => join(folder, 'src'))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
    .filter((path) => /\.tsx?$/.test(path))
    .flatMap((path) => readFileSync(path, 'utf8').split('\n'))
    .filter((line) => !/^\s*(\/?\*|\/\/)/.test(line));
}

test('each reference in a message leads to one topic, and none to a file of the repository', () => {
  const [lines, topics] = [codeLines(), readTopics()];
  const names = lines.flatMap((line) => line.match(/(?<=ottla manual )[\w/#-]+/g) ?? []);

  expect(names).toContain('a-damaged-partition');
  expect(names.filter((name) => topicsNamed(topics, name).length !== 1)).toEqual([]);
  expect(lines.filter((line) => /docs\/\S+\.md|" in the (runbook|manual)/.test(line))).toEqual([]);
});

/** The names in the messages, alert rules, chart and manifests of all releases. Never remove one: installed copies still print it. */
const releasedNames = `
  a-cloned-or-reverted-directory a-damaged-metadata-store a-damaged-partition a-lost-majority a-lost-node
  a-partition-that-waits-for-replicas a-partition-without-a-leader alerts an-unreadable-batch backup helm kubernetes
  metadata-that-differs mirror-maker records-that-were-set-aside recover-from-a-split-cluster restore-kubernetes
  restore-one-partition roles security settings take-the-bucket-over users when-objects-are-lost
  docs/operations/runbook.md docs/operations/runbook.md#alerts docs/reference/settings.md`;

test('each name that a release prints leads to one topic', () => {
  const topics = readTopics();
  const names = releasedNames.trim().split(/\s+/);

  expect(names.filter((name) => topicsNamed(topics, name).length !== 1)).toEqual([]);
});

test.each([['a-lost-majority'], ['A', 'lost', 'majority'], ['docs/operations/runbook.md#a-lost-majority']])(
  '%s prints the section with its subsections, and no more',
  async (...words) => {
    const { out } = await ottla('manual', ...words);

    expect(out.match(/^##+ .*/gm)).toEqual([
      '## A lost majority',
      '### Recover from one member',
      '### Grow from one node',
    ]);
  },
);

test.each(['alerts', 'docs/operations/runbook.md#alerts'])(
  '%s, which alert rules name, prints their table',
  async (name) => {
    expect((await ottla('manual', name)).out).toContain('| `OttlaNodeDown` |');
  },
);

test.each([
  ['SECURITY.md', /^# Security\n\n## What is protected/],
  ['../../SECURITY.md#report-a-vulnerability', /^## Report a vulnerability/],
  ['security.md', /^# Turn on TLS/],
  ['../performance/tables.md#kafka-start', /^#+ kafka-start/],
  ['tables.md#kafka-start', /^#+ kafka-start/],
  ['docs/README.md', /^# Documentation/],
  ['CHANGELOG.md', /^# Changelog/],
])('the link %s opens its own page', async (link, start) => {
  expect((await ottla('manual', link)).out).toMatch(start);
});

test('the index of the runbook links to each of its sections, and has its anchor', async () => {
  const { out } = await ottla('manual', 'runbook');
  const sections = readTopics().flatMap(({ name }) => /runbook-\w+#.*/.exec(name) ?? []);
  const listed = [...out.matchAll(/\((?:\.\.\/reference\/)?(runbook-\w+)\.md#([\w-]+)\) <a id="\2">/g)].map(
    ([, page, id]) => `${page}#${id}`,
  );

  expect(listed).toContain('runbook-nodes#a-lost-node');
  expect(listed.sort()).toEqual(sections.sort());
});

test('the list has the pages, and a wrong or ambiguous name gets the right ones', async () => {
  expect(JSON.parse((await ottla('manual', '--json')).out)).toContainEqual({
    name: 'operations/runbook',
    title: 'Runbook',
  });
  expect(await ottla('manual', 'runbok')).toMatchObject({ code: 2, err: expect.stringContaining('mean runbook?') });
  expect(await ottla('manual', 'queues')).toMatchObject({ code: 2, err: expect.stringContaining('guides/queues') });
});

test('words that name no topic list the headings that have them, in any form, and each name prints its topic', async () => {
  const { code, out } = await ottla('manual', 'retry');

  const rows = out.trimEnd().split('\n').slice(1);
  const names = rows.map((row) => row.split(' ')[0] ?? '');
  expect(code).toBe(2);
  expect(names[0]).toBe('guides/retries');
  expect(rows.filter((row) => !/ .*retr(y|ie)/i.test(row))).toEqual([]);
  for (const name of names) expect((await ottla('manual', name)).code, name).toBe(0);
});

test.each(['embed', 'embedded'])('%s finds the page with that word in its name only', async (word) => {
  expect((await ottla('manual', word)).out.split('\n')[1]).toMatch(/^guides\/embedding /);
});

test.each(['sso', 'oidc', 'openid'])('%s finds the page about single sign-on', async (word) => {
  expect((await ottla('manual', word)).out).toMatch(/^operations\/single-sign-on /m);
});

test.each(['fetchMinBytes', 'cachebytes'])(
  '%s, which no heading has, lists the sections that mention it',
  async (word) => {
    const { code, out } = await ottla('manual', word);

    const names = out.match(/^\w+\/\S+/gm) ?? [];
    expect(code).toBe(2);
    expect(names).toContainEqual(expect.stringMatching(/^reference\/(sdk-options|streams-api)#/));
    expect(names).not.toContainEqual(expect.stringMatching(/^reference\/(sdk-options|streams-api)$/));
    for (const name of names)
      expect((await ottla('manual', name)).out.toLowerCase(), name).toContain(word.toLowerCase());
  },
);

test('the heading with the most words comes first, and --json has the matches in its error', async () => {
  const { out } = await ottla('manual', 'how to replace lost machines');
  const { err } = await ottla('manual', 'how to replace lost machines', '--json');

  expect(out.split('\n')[1]).toMatch(/^operations\/cluster#replace-a-lost-machine /);
  expect(JSON.parse(err)).toMatchObject({ error: { message: expect.stringContaining('#replace-a-lost-machine') } });
});
