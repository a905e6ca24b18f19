/** Changes the registry of a test node without the threads that check schemas. */
import type { RegistryChange, SchemaReference } from '@ottla/metadata-core';
import type { TestNode } from './test-node.ts';

export const guidOf = (text: string): string => `00000000-0000-0000-0000-${text.padStart(12, '0')}`;

/** `text` is a hexadecimal number, from which the GUID follows. */
export function addition(text: string, references: SchemaReference[] = []): RegistryChange {
  const schema = { type: 'AVRO', text, references, metadata: '', fingerprint: text, normalFingerprint: text };
  return { kind: 'addVersion', schema: { ...schema, guid: guidOf(text) }, id: undefined, version: undefined, read: [] };
}

export async function changeRegistry(node: TestNode, subject: string, change: RegistryChange): Promise<void> {
  const result = await node.settle(node.metadata.submit({ kind: 'changeRegistry', subject, change }));
  if (result.kind !== 'committed' || result.reply.kind !== 'changed') throw new Error(JSON.stringify(result));
}
