/**
 * The threads that parse schemas. Registry and validation each have their own, so that a slow schema delays neither
 * producers nor the node's other worker tasks. A thread starts with its first job.
 */
import { WorkerError, type WorkerPool, type WorkerTask } from '@ottla/base';
import { RegistryCode } from '@ottla/metadata-core';
import { createNodeWorkerPool } from '@ottla/platform-node';
import { RegistryError, type SchemaJobs, type SchemaWorkers } from '@ottla/registry';
import { schemaJobHeapBytesMax, schemaJobMsMax, schemaThreadsMax } from '../limits.ts';
import { workerEntry } from '../worker-entry.ts';
import { jsonInTurns } from './json-in-turns.ts';
import { type SchemaTaskInput, type SchemaTaskOutput, schemaTaskName } from './schema-task.ts';

export interface SchemaThreads extends SchemaWorkers {
  close(): Promise<void>;
}

export function createSchemaThreads(taskMsMax: number = schemaJobMsMax): SchemaThreads {
  const limits = { taskMsMax, heapBytesMax: schemaJobHeapBytesMax };
  const pool = (): WorkerPool => createNodeWorkerPool({ entry: workerEntry, workers: schemaThreadsMax, limits });
  const [registry, records] = [pool(), pool()];
  return {
    async run<Kind extends keyof SchemaJobs>(kind: Kind, input: SchemaJobs[Kind]['input'], batch?: Uint8Array) {
      const json = batch === undefined ? await jsonInTurns(input) : new TextEncoder().encode(JSON.stringify(input));
      const job = { kind, input: json, batch };
      const { result, refusal, isTooLarge } = await (batch === undefined ? registry : records)
        .run(schemaTask, job)
        .catch(exceeded);
      if (refusal === undefined) return JSON.parse(result) as SchemaJobs[Kind]['result'];
      throw new RegistryError(isTooLarge ? RegistryCode.tooLarge : RegistryCode.invalidSchema, refusal);
    },
    async close() {
      await Promise.all([registry.close(), records.close()]);
    },
  };
}

/** A pool of threads needs only the name, so the main thread loads no parser. */
const schemaTask: WorkerTask<SchemaTaskInput, SchemaTaskOutput> = {
  name: schemaTaskName,
  run() {
    throw new Error('schemas are parsed only in worker threads');
  },
};

/** The work of a job is bounded in steps, so a job that runs out of time has met a busy machine, and may succeed later. */
function exceeded(error: unknown): never {
  if (!(error instanceof WorkerError) || error.code !== 'exceeded') throw error;
  if (error.cause === 'time')
    throw new WorkerError(
      'overloaded',
      'The node is too busy to finish the schema check in time; try again. If this repeats, send smaller batches or use a simpler schema.',
    );
  const limit = `${schemaJobHeapBytesMax / 2 ** 20} MiB`;
  throw new RegistryError(
    RegistryCode.tooLarge,
    `The check needs more than ${limit}; use smaller values or a simpler schema.`,
  );
}
