import type { Caller, Operation, Resource } from '@ottla/login';
import { AclOperation } from '@ottla/metadata-core';
import type { Admission } from './admission.ts';

const operationsOf: Readonly<Partial<Record<Resource['kind'], readonly Operation[]>>> = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', 'describeConfigs', 'alterConfigs'],
  cluster: ['create', 'alter', 'describe', 'clusterAction', 'describeConfigs', 'alterConfigs', 'idempotentWrite'],
  group: ['read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'],
};

/** The operations that the caller may perform on a resource, as Kafka's bit field (KIP-430). */
export function authorizedOperations(admission: Admission, caller: Caller, { kind, name }: Resource): number {
  let mask = 0;
  for (const operation of operationsOf[kind] ?? [])
    if (admission.permits(caller, operation, { kind, name })) mask |= 1 << AclOperation[operation];
  return mask;
}
