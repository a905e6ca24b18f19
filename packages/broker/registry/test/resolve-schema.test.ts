import { RegistryCode, type SchemaReference } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { checkedSchemaCharsMax, referencedSchemasMax } from '../src/limits.ts';
import { SchemaResolver } from '../src/resolve-schema.ts';
import { Registry, refusalOf } from './registry.ts';

const to = (subject: string, version = 1): SchemaReference => ({ name: `${subject}.avsc`, subject, version });
const using = (...references: SchemaReference[]) => ({ type: 'AVRO', text: 'order', references });

function shop(): Registry {
  const registry = new Registry();
  registry.add('address', 'old address');
  registry.add('address', 'new address');
  registry.add('customer', 'customer', [to('address', 1)]);
  return registry;
}

test('indirect references are resolved, and their subjects are collected for the check of rights', () => {
  const resolver = new SchemaResolver(shop().state);

  const { references } = resolver.resolve(using(to('customer')));

  expect(references.map(({ text }) => text)).toEqual(['customer', 'old address']);
  expect([...resolver.subjects]).toEqual(['customer', 'address']);
});

test('a name means the version that the nearest schema has chosen, which changes the key', () => {
  const resolver = new SchemaResolver(shop().state);

  const { references, key } = resolver.resolve(using(to('customer'), to('address', 2)));

  expect(references.map(({ text }) => text)).toEqual(['customer', 'new address']);
  expect(key).not.toBe(resolver.resolve(using(to('customer'), to('address', 1))).key);
});

test('a reference to a missing version is named', () => {
  expect(refusalOf(() => new SchemaResolver(shop().state).resolve(using(to('address', 3))))).toEqual({
    code: RegistryCode.invalidSchema,
    message: expect.stringContaining("version 3 of subject 'address'"),
  });
});

test('the size limit applies to all schemas of a check together', () => {
  const resolver = new SchemaResolver(shop().state);
  const half = { ...using(), text: 'x'.repeat(checkedSchemaCharsMax / 2) };
  resolver.resolve(half);
  resolver.resolve(half);

  expect(refusalOf(() => resolver.resolve(using()))?.code).toBe(RegistryCode.tooLarge);
});

test('a schema references a limited number of others', () => {
  const resolver = new SchemaResolver(shop().state);
  const allowed = Array.from({ length: referencedSchemasMax }, (_, index) => ({ ...to('address'), name: `${index}` }));

  expect(resolver.resolve(using(...allowed)).references).toHaveLength(referencedSchemasMax);
  expect(refusalOf(() => resolver.resolve(using(...allowed, to('address'))))?.code).toBe(RegistryCode.tooLarge);
});
