import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type AddVersion,
  type ChangeRegistryReply,
  decodeRecords,
  emptyImage,
  encodeRecords,
  imageHash,
  type MetadataImage,
  metadataLimitUsage,
  type RegistryChange,
  RegistryCode,
  replayAll,
  type SchemaReference,
  snapshotRecords,
  subjectOf,
} from '../../src/index.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';

function addition(text: string, more: Partial<AddVersion> = {}, references: SchemaReference[] = []): AddVersion {
  const fingerprint = JSON.stringify([text, references]);
  const schema = { type: 'AVRO', text, references, metadata: '', fingerprint, normalFingerprint: '', guid: text };
  return { kind: 'addVersion', schema, id: undefined, version: undefined, read: [], ...more };
}

class Registry {
  image: MetadataImage = clusterOf([]);

  change(subject: string, change: RegistryChange, heapBytesMax?: number): ChangeRegistryReply {
    const { image, reply } = run(
      this.image,
      { kind: 'changeRegistry', subject, change },
      { ...context(), heapBytesMax },
    );
    this.image = image;
    return reply;
  }
}

test('a schema after the last id is refused', () => {
  const registry = new Registry();
  const last = 2 ** 31 - 1;
  const counters = { ...registry.image.registry, nextId: last };
  registry.image = { ...registry.image, registry: counters };

  registry.change('s', addition('a'));
  const refused = registry.change('s', addition('b'));

  expect(subjectOf(registry.image.registry, 's').versions).toMatchObject([{ id: last }]);
  expect(JSON.stringify(refused)).toContain(`from 0 to ${last}`);
  expect(metadataLimitUsage(registry.image, context())).toContainEqual(
    expect.objectContaining({ limit: 'schema_ids', used: last, max: last }),
  );
});

test('a version after the last one is refused', () => {
  const registry = new Registry();
  const last = 2 ** 31 - 1;
  registry.change('s', { kind: 'setMode', mode: 'IMPORT', force: true });
  registry.change('s', addition('a', { id: 1, version: last - 1 }));
  registry.change('s', { kind: 'setMode', mode: 'READWRITE', force: true });

  registry.change('s', addition('b'));
  const refused = registry.change('s', addition('c'));

  const stored = replayAll(emptyImage, decodeRecords(encodeRecords([...snapshotRecords(registry.image)])));
  expect(subjectOf(stored.registry, 's').versions).toMatchObject([{ version: last - 1 }, { version: last }]);
  expect(JSON.stringify(refused)).toContain(`from 1 to ${last}`);
});

interface Row {
  subject: string;
  version: number;
  id: number;
  content: string;
  target: Row | undefined;
  deleted: boolean;
}

/** The registry as one list of versions. Each method returns the code of its refusal, or 0. */
class Model {
  rows: Row[] = [];
  nextId = 1;

  add(subject: string, content: string, target: Row | undefined): number {
    const id = this.rows.find((row) => row.content === content)?.id ?? this.nextId++;
    const own = this.rows.filter((row) => row.subject === subject);
    const version = Math.max(0, ...own.map((row) => row.version)) + 1;
    const replaced = own.filter((row) => row.deleted && row.id === id && !this.rows.some((one) => one.target === row));
    this.rows = [
      ...this.rows.filter((row) => !replaced.includes(row)),
      { subject, version, id, content, target, deleted: false },
    ];
    return 0;
  }

  delete(subject: string, version: number | undefined, permanent: boolean): number {
    const own = this.rows.filter((row) => row.subject === subject);
    if (own.length === 0) return RegistryCode.subjectNotFound;
    const named = own.filter((row) => (version ?? row.version) === row.version);
    if (named.length === 0) return RegistryCode.versionNotFound;
    const live = named.filter((row) => !row.deleted);
    const isWhole = version === undefined;
    if (permanent && live.length > 0) return isWhole ? RegistryCode.subjectNotDeleted : RegistryCode.versionNotDeleted;
    if (!permanent && live.length === 0) return isWhole ? RegistryCode.subjectDeleted : RegistryCode.versionDeleted;
    const leaving = permanent ? named : live;
    const others = this.rows.filter((row) => !leaving.includes(row));
    if (others.some((row) => leaving.includes(row.target!) && (permanent || !row.deleted)))
      return RegistryCode.referenced;
    for (const row of leaving) row.deleted = true;
    if (permanent) this.rows = others;
    return 0;
  }
}

const subjects = ['a', 'b', 'a/b'];
const steps = fc.array(
  fc.record({
    kind: fc.constantFrom('add', 'add', 'add', 'version', 'version', 'subject'),
    subject: fc.constantFrom(...subjects),
    number: fc.integer({ min: 1, max: 3 }),
    target: fc.option(fc.nat(), { freq: 2 }),
    permanent: fc.boolean(),
  }),
  { minLength: 20, maxLength: 50 },
);

test('registrations, references and deletions agree with a model, also after a snapshot', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const [registry, model] = [new Registry(), new Model()];
      for (const { kind, subject, number, target: index, permanent } of all) {
        const live = model.rows.filter((row) => !row.deleted);
        const target = index === null ? undefined : live[index % live.length];
        const references =
          target === undefined ? [] : [{ name: 'n', subject: target.subject, version: target.version }];
        const added = addition(`text ${number}`, {}, references);
        const deletion: RegistryChange =
          kind === 'version'
            ? { kind: 'deleteVersion', version: number, permanent }
            : { kind: 'deleteSubject', permanent };

        const reply = registry.change(subject, kind === 'add' ? added : deletion);
        const expected =
          kind === 'add'
            ? model.add(subject, added.schema.fingerprint, target)
            : model.delete(subject, kind === 'version' ? number : undefined, permanent);

        expect(reply.kind === 'refused' ? reply.code : 0).toBe(expected);
      }
      const { image } = registry;
      const restored = replayAll(emptyImage, decodeRecords(encodeRecords(snapshotRecords(image))));
      for (const { registry: state } of [image, restored]) {
        for (const subject of subjects)
          expect(subjectOf(state, subject).versions).toEqual(
            model.rows
              .filter((row) => row.subject === subject)
              .map(({ version, id, deleted }) => ({ version, id, deleted })),
          );
        expect(new Map([...state.schemas].map(([id, schema]) => [id, schema.fingerprint]))).toEqual(
          new Map(model.rows.map((row) => [row.id, row.content])),
        );
        expect(state.nextId).toBe(model.nextId);
      }
      const { bytes, index, uses } = restored.registry;
      expect([bytes, [...index], [...uses]]).toEqual([
        image.registry.bytes,
        [...image.registry.index],
        [...image.registry.uses],
      ]);
      expect(imageHash(image)).toBe(imageHash(restored));
    }),
    { numRuns: 50 },
  );
});

test('a schema is not added if a subject that its check has read has changed', () => {
  const registry = new Registry();
  const read = [{ subject: 'a', revision: 0 }];

  expect(registry.change('a', addition('one', { read }))).toMatchObject({ id: 1 });
  expect(registry.change('a', addition('two', { read }))).toEqual({ kind: 'stale' });
});

test('a full registry refuses schemas until versions are deleted permanently', () => {
  const registry = new Registry();
  const heap = 16 * 15_000;
  registry.change('a', addition('x'.repeat(10_000)), heap);

  expect(registry.change('b', addition('y'.repeat(10_000)), heap)).toMatchObject({ code: RegistryCode.tooLarge });
  for (const permanent of [false, true]) registry.change('a', { kind: 'deleteSubject', permanent }, heap);

  expect(registry.image.registry.bytes).toBe(0);
  expect(registry.change('b', addition('y'.repeat(10_000)), heap)).toMatchObject({ id: 2 });
});

test('after a restored backup, ids continue above those that the backup may lack', () => {
  const registry = new Registry();
  registry.image = run(registry.image, { kind: 'beginGeneration', generation: 1, nowMs: 1 }).image;

  expect(registry.change('a', addition('one'))).toMatchObject({ id: 1_000_001 });
});

test('below level 5, schemas and their validation are refused, and the snapshot has no new kind of record', () => {
  const registry = new Registry();
  const image = clusterOf([undefined]);
  registry.image = { ...image, cluster: { ...image.cluster, metadataLevel: 4 } };
  const topic = newTopic('t', { configs: new Map([['value.schema.validation', 'id']]) });
  const message = expect.stringContaining('ottla cluster upgrade');

  expect(registry.change('a', addition('one'))).toMatchObject({ code: RegistryCode.notPermitted, message });
  expect(run(registry.image, createTopics(topic)).reply.topics).toMatchObject([{ outcome: { message } }]);
  expect([...snapshotRecords(registry.image)].map(({ kind }) => kind)).not.toContain('registryReached');
});
