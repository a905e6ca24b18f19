/** A node that enforces ACLs. Its clients are anonymous, and have the rights that a test gives them. */

import type { RequestRight } from '@ottla/admission';
import type { RpcMethod } from '@ottla/base';
import { AclOperation, AclPattern, AclPermission, AclResourceType, type NamedAcl } from '@ottla/metadata-core';
import { expect } from 'vitest';
import { type Caller, nodeCaller } from '../../src/index.ts';
import { type GrpcRig, startGrpcRig } from './grpc-rig.ts';

export function startSecured(settings: Readonly<Record<string, string>> = {}): Promise<GrpcRig> {
  const small = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' };
  return startGrpcRig({ settings: { 'super.users': 'User:admin', ...small, ...settings } });
}

export function callerNamed(name: string): Caller {
  return { principal: { kind: 'user', name }, clientId: 'test', host: '10.0.0.1', listener: 'grpc' };
}

/** Allows a right on one resource; by default on all of its kind, for anonymous clients. */
export function aclOf(right: RequestRight, more: Partial<NamedAcl> = {}): NamedAcl {
  const [operation, kind] = right.split(' ') as [keyof typeof AclOperation, keyof typeof AclResourceType];
  return {
    resourceType: AclResourceType[kind],
    resourceName: kind === 'cluster' ? 'kafka-cluster' : '*',
    pattern: AclPattern.literal,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: AclOperation[operation],
    permission: AclPermission.allow,
    ...more,
  };
}

export async function grant({ node }: GrpcRig, ...acls: readonly NamedAcl[]): Promise<void> {
  const outcomes = await node.settle(node.broker.services.acls.create(nodeCaller, acls));
  expect(outcomes.filter(({ code }) => code !== 0)).toEqual([]);
}

export async function revoke({ node }: GrpcRig, ...acls: readonly NamedAcl[]): Promise<void> {
  await node.settle(node.broker.services.acls.delete(nodeCaller, acls));
}

/** An open call. `events` has its responses, and its error if it fails. */
export function openCall<Request, Response>(
  { channel }: GrpcRig,
  method: RpcMethod<Request, Response>,
  request: Request,
): { readonly events: unknown[]; readonly end: () => void } {
  const events: unknown[] = [];
  const stream = channel.open(method, {
    message: (response) => void events.push(response),
    drained: () => undefined,
    ended: () => undefined,
    failed: ({ code, kafkaCode, message }) => void events.push({ status: code, kafkaCode, message }),
  });
  stream.write(request);
  return { events, end: () => stream.end() };
}

export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
}
