import { subjectOf } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { Note } from '../../src/plans/choice.ts';
import { planSchemas, type SchemasPlan, type SourceSubject, type SourceVersion } from '../../src/plans/plan-schemas.ts';
import { RegistryReader } from '../../src/sync/read-registry.ts';
import { Target } from './target.ts';

function subject(name: string, ...versions: (Partial<SourceVersion> & { id: number })[]): SourceSubject {
  const common = { subject: name, type: 'AVRO', references: [], normalize: false, deleted: false, hasRules: false };
  return {
    name,
    versions: versions.map((one, index) => ({ ...common, version: index + 1, text: `schema ${one.id}`, ...one })),
    config: { compatibility: 'FULL' },
    unknownConfigs: [],
  };
}

function sync(target: Target, ...source: SourceSubject[]): SchemasPlan {
  const plan = planSchemas(target.image, target.mirror, source, new Set([99]));
  target.note(plan.adopt.map((name) => Note.subject + name));
  for (const step of plan.steps) {
    if (step.kind !== 'import') {
      target.run({ kind: 'changeRegistry', subject: step.subject, change: step });
      continue;
    }
    const { id, version, type, text, references } = step.schema;
    const hash = String(id).padStart(32, '0');
    const schema = { type, text, references, metadata: '', fingerprint: hash, normalFingerprint: hash, guid: hash };
    target.run({
      kind: 'changeRegistry',
      subject: step.subject,
      change: { kind: 'addVersion', schema, id, version, read: [] },
    });
  }
  return plan;
}

const stored = (target: Target, name = 's') => subjectOf(target.image.registry, name);

test('M22: a deleted version arrives as deleted, and a second run changes nothing', () => {
  const target = new Target();
  const source = subject('s', { id: 7, deleted: true }, { id: 8 });

  sync(target, source);

  expect(stored(target).versions).toMatchObject([
    { id: 7, deleted: true },
    { id: 8, deleted: false },
  ]);
  expect(sync(target, source)).toMatchObject({ steps: [], adopt: [] });
});

test('M23: a subject that was deleted and registered again gets its new ids', () => {
  const target = new Target();
  sync(target, subject('s', { id: 7 }));

  sync(target, subject('s', { id: 9 }));

  expect(stored(target)).toMatchObject({
    versions: [{ version: 1, id: 9, deleted: false }],
    settings: { mode: 'IMPORT', compatibility: 'FULL' },
  });
});

test('a subject that leaves the listing keeps its ids, and can return', () => {
  const target = new Target();
  sync(target, subject('s', { id: 7 }));

  sync(target);
  expect(stored(target).versions).toMatchObject([{ id: 7, deleted: true }]);
  sync(target, subject('s', { id: 7 }));

  expect(stored(target).versions).toMatchObject([{ id: 7, deleted: false }]);
});

test('a schema is imported after those that it references', () => {
  const references = [{ name: 'z', subject: 'z', version: 1 }];

  const { steps } = sync(new Target(), subject('a', { id: 1, references }), subject('z', { id: 2 }));

  expect(steps.filter(({ kind }) => kind === 'import').map((step) => step.subject)).toEqual(['z', 'a']);
});

test("this cluster's own subjects and ids are never replaced", () => {
  const target = new Target();
  sync(target, subject('s', { id: 7 }));
  target.note([`${Note.subject}s`], null);

  expect(sync(target, subject('s', { id: 9 }), subject('u', { id: 99 }))).toMatchObject({
    steps: [],
    notices: [{ blocks: true }, { blocks: true }],
  });
});

test('M18: the subjects of a promoted topic no longer follow', () => {
  const target = new Target();
  sync(target, subject('t-value', { id: 7 }));
  target.promote('t');

  expect(sync(target, subject('t-key', { id: 8 })).steps).toEqual([]);
});

test('M30: contexts, data rules and unknown configs of a registry are named, and nothing is stripped', async () => {
  const bodies: Record<string, unknown> = {
    '/subjects': [':.eu:a', 'plain', 'ruled'],
    '/config/plain': { compatibilityGroup: 'major', alias: null },
    '/subjects/plain/versions': [1],
    '/subjects/plain/versions/1': { id: 1, schema: '"int"', ruleSet: { domainRules: [] } },
    '/subjects/ruled/versions': [1],
    '/subjects/ruled/versions/1': { id: 2, schema: '"long"', ruleSet: { domainRules: [{ type: 'ENCRYPT' }] } },
  };
  const get = async (url: string) => {
    const body = bodies[new URL(url).pathname];
    return { status: body === undefined ? 404 : 200, body: JSON.stringify(body ?? {}) };
  };
  const reader = new RegistryReader(get, { 'schema.registry.url': 'http://registry.test' });
  const { subjects } = await reader.readSubjects(await reader.listSubjects());

  const { adopt, notices } = sync(new Target(), ...subjects);

  expect(adopt).toEqual(['plain']);
  expect(notices).toMatchObject([
    { blocks: true, message: expect.stringContaining('context') },
    { blocks: false, message: expect.stringContaining('compatibilityGroup') },
    { blocks: true, message: expect.stringContaining('data rules') },
  ]);
  expect(sync(new Target({ excludeSubjects: ':.*,ruled' }), ...subjects).notices).toHaveLength(1);
});
