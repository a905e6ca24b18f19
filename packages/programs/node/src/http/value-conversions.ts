/** Decodes and encodes keys and values for the REST API, in threads of the process of the routes. */
import { WorkerError } from '@ottla/base';
import type { RegistryAccess } from '@ottla/http';
import { RegistryCode } from '@ottla/metadata-core';
import {
  type DecodedValue,
  type FramedValue,
  RegistryError,
  type SchemaWorkers,
  type ValidateJob,
} from '@ottla/registry';
import type { RegistryFunctions } from './link-functions.ts';

export function valueConversions(
  threads: SchemaWorkers,
  node: Pick<RegistryFunctions, 'sourcesOf' | 'latestSource'>,
): Pick<RegistryAccess, 'decode' | 'encode'> {
  return {
    decode: async (caller, values) =>
      decodeFirst(threads, await node.sourcesOf(caller, [...new Set(values.map(({ id }) => id))]), values),
    encode: async (caller, subject, json) =>
      threads.run('encode', { ...(await node.latestSource(caller, subject)), json }).catch(asRegistryError),
  };
}

/** Decodes a prefix of the values. If the thread's limits are exceeded, it retries with half, so one large value hides no others. */
async function decodeFirst(
  threads: SchemaWorkers,
  schemas: ValidateJob['schemas'],
  values: readonly FramedValue[],
): Promise<readonly DecodedValue[]> {
  const withSchema = values.filter(({ id }) => id in schemas);
  let decoded: readonly DecodedValue[];
  try {
    decoded =
      withSchema.length === 0
        ? []
        : await threads.run('decode', { schemas, values: withSchema }).catch(asRegistryError);
  } catch (error) {
    if (!(error instanceof RegistryError) || error.code === RegistryCode.timedOut) throw error;
    if (values.length === 1) return [{ problem: error.message }];
    return decodeFirst(threads, schemas, values.slice(0, values.length >> 1));
  }
  const firstUndecoded = withSchema[decoded.length];
  let next = 0;
  return (firstUndecoded === undefined ? values : values.slice(0, values.indexOf(firstUndecoded))).map(
    ({ id }) =>
      (id in schemas ? decoded[next++] : undefined) ?? {
        problem: `there is no schema ${id} that you may read`,
        code: 'unknownSchema',
      },
  );
}

function asRegistryError(error: unknown): never {
  if (!(error instanceof WorkerError)) throw error;
  throw new RegistryError(error.code === 'overloaded' ? RegistryCode.busy : RegistryCode.timedOut, error.message);
}
