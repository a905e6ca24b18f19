/**
 * Validates produced records against the schema registry, for topics that demand it. Each key or value must name a
 * schema of an allowed subject; with `full`, a worker also decodes it. Null keys and values are always valid.
 */
import { CodecId, ErrorCode, type ProtocolOutcome, type TaskTools, WorkerError } from '@ottla/base';
import { type RegistryState, type StoredSchema, schemasWith, usesOf } from '@ottla/metadata-core';
import type { SchemaRule } from '@ottla/partitions';
import {
  batchCodec,
  DECOMPRESSION_LIMITS,
  type ListedSchemaId,
  type ListSchemaIdsOutput,
  listSchemaIdsTask,
  MAIN_THREAD_BATCH_BYTES_MAX,
  MAIN_THREAD_OPENED_BYTES_MAX,
  type RecordPart,
} from '@ottla/record-batch';
import { type RecordFault, RegistryError, SchemaResolver, type SchemaWorkers, type ValidateJob } from '@ottla/registry';
import { mainThreadScanBytesMax, recordFaultsMax, schemasPerBatchMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';

/** Why a batch is refused. */
export interface SchemaFault extends ProtocolOutcome {
  readonly recordFaults: readonly RecordFault[];
}

export interface ValidationContext extends TaskTools, ServiceContext<'workerPool' | 'metadata'> {
  readonly schemaWorkers?: SchemaWorkers | undefined;
}

type Verdict = SchemaFault | undefined;

/** Undefined if all records are valid. A small batch with known ids needs no promise. A promise never rejects. */
export function validateRecords(
  context: ValidationContext,
  rule: SchemaRule,
  batch: Uint8Array,
): Verdict | Promise<Verdict> {
  const input = {
    batch,
    keys: rule.key !== 'off',
    values: rule.value !== 'off',
    idsMax: schemasPerBatchMax,
    indexesMax: recordFaultsMax,
    ...DECOMPRESSION_LIMITS,
  };
  const isSmall =
    batch.length <= (batchCodec(batch, 0) === CodecId.none ? mainThreadScanBytesMax : MAIN_THREAD_BATCH_BYTES_MAX);
  const listed = isSmall
    ? listSchemaIdsTask.run({ ...input, outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX }, context)
    : undefined;
  if (listed?.faultCode === ErrorCode.NONE && rule.key !== 'full' && rule.value !== 'full') {
    const { faults } = resolveIds(context.metadata.image().registry, rule, idsOf(listed));
    if (faults.length === 0) return undefined;
  }
  const isDone = listed !== undefined && listed.faultCode !== ErrorCode.MESSAGE_TOO_LARGE;
  return (isDone ? Promise.resolve(listed) : context.workerPool.run(listSchemaIdsTask, input))
    .then((output) => validateListed(context, rule, batch, output))
    .catch(failed);
}

/** Checks the schema ids of a batch against the registry, and then decodes the keys or values whose rule is `full`. */
async function validateListed(
  { metadata, schemaWorkers }: ValidationContext,
  rule: SchemaRule,
  batch: Uint8Array,
  listed: ListSchemaIdsOutput,
): Promise<Verdict> {
  if (listed.faultCode !== ErrorCode.NONE) return fault(listed.faultCode, listed.faultMessage);
  const ids = idsOf(listed);
  let resolved = resolveIds(metadata.image().registry, rule, ids);
  if (resolved.faults.length > 0 && ids.every(({ id }) => id !== '')) {
    // The producer may have registered the schema at another node a moment ago.
    if (!(await metadata.caughtUp())) return fault(ErrorCode.NOT_ENOUGH_REPLICAS, noLeaderText);
    resolved = resolveIds(metadata.image().registry, rule, ids);
  }
  if (resolved.faults.length > 0) return invalid(resolved.faults);
  if (resolved.decoded.size === 0) return undefined;
  if (schemaWorkers === undefined) return fault(ErrorCode.INVALID_RECORD, 'This node cannot decode records.');
  const resolver = new SchemaResolver(metadata.image().registry);
  const schemas: Record<string, ValidateJob['schemas'][string]> = {};
  for (const [id, schema] of resolved.decoded) {
    const source = resolver.resolve(schema);
    schemas[id] = { ...source, key: schema.fingerprint + source.key };
  }
  const parts = (['key', 'value'] as const).filter((part) => rule[part] === 'full');
  const faults = await schemaWorkers.run('validate', { parts, schemas, faultsMax: recordFaultsMax }, batch);
  return faults.length === 0 ? undefined : invalid(faults);
}

const noLeaderText =
  'The broker does not know the schema of a record, and cannot reach the leader of the metadata; send the batch again.';

function idsOf({ ids }: ListSchemaIdsOutput): readonly ListedSchemaId[] {
  return JSON.parse(ids) as readonly ListedSchemaId[];
}

/** `decoded` has the schemas with which records must be decoded. */
function resolveIds(
  registry: RegistryState,
  rule: SchemaRule,
  ids: readonly ListedSchemaId[],
): { readonly faults: readonly RecordFault[]; readonly decoded: ReadonlyMap<string, StoredSchema> } {
  const faults: RecordFault[] = [];
  const decoded = new Map<string, StoredSchema>();
  for (const { part, id, indexes } of ids) {
    const named = id.includes('-') ? schemasWith(registry, 'guid', id) : [registry.schemas.get(Number(id))];
    const schema = named.find((one) => one !== undefined && isAllowed(registry, rule, part, one.id));
    if (id === '' || schema === undefined) {
      const message = id === '' ? noIdText(part) : unknownIdText(rule, part, id);
      faults.push(...indexes.map((index) => ({ index, message })));
    } else if (rule[part] === 'full') decoded.set(id, schema);
  }
  return { faults, decoded };
}

function isAllowed(registry: RegistryState, { topic, strategy }: SchemaRule, part: RecordPart, id: number): boolean {
  const prefix = { topic: `${topic}-${part}\0`, 'topic-record': `${topic}-`, record: '' }[strategy];
  for (const { subject, deleted } of usesOf(registry, id, prefix)) {
    // The name of a record has no hyphen, so `orders-eu-Order` is no subject of the topic `orders`.
    if (!deleted && (strategy !== 'topic-record' || !subject.includes('-', prefix.length))) return true;
  }
  return false;
}

function noIdText(part: RecordPart): string {
  return `The ${part} has no schema id, which ${part}.schema.validation demands; write it with a serializer of the schema registry.`;
}

/** The same for an unknown id and for that of another subject, so that a producer learns nothing about other subjects. */
function unknownIdText({ topic, strategy }: SchemaRule, part: RecordPart, id: string): string {
  const subject = {
    topic: `the subject '${topic}-${part}'`,
    'topic-record': `a subject '${topic}-<record name>'`,
    record: 'any subject',
  }[strategy];
  return `The ${part} has the schema ${id}, which is no version of ${subject}; register the schema there.`;
}

/** Clients accept each index only once. */
function invalid(faults: readonly RecordFault[]): SchemaFault {
  const byIndex = new Map(faults.map((one) => [one.index, one]));
  const recordFaults = [...byIndex.values()].sort((a, b) => a.index - b.index).slice(0, recordFaultsMax);
  const [first] = recordFaults;
  const message = `Record ${first?.index ?? 0} of the batch is invalid. ${first?.message ?? ''}`;
  return { code: ErrorCode.INVALID_RECORD, message, recordFaults };
}

function fault(code: ErrorCode, message: string): SchemaFault {
  return { code, message, recordFaults: [] };
}

/** After a `WorkerError`, the batch was not stored and the client may send it again. */
function failed(error: unknown): SchemaFault {
  if (error instanceof RegistryError)
    return fault(ErrorCode.INVALID_RECORD, `The batch cannot be validated. ${error.message}`);
  if (!(error instanceof WorkerError)) throw error;
  if (error.code === 'failed')
    return fault(ErrorCode.INVALID_RECORD, `The batch cannot be validated: ${error.message}`);
  return fault(
    error.code === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NOT_ENOUGH_REPLICAS,
    error.message,
  );
}
