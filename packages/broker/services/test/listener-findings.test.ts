import type { BrokerId } from '@ottla/base';
import { expect, test } from 'vitest';
import { listenerFindings } from '../src/admin/listener-findings.ts';

function broker(id: number, ports: Record<string, number>, fenced = false) {
  const endpoints = Object.entries(ports).map(
    ([name, port]) => ({ name, host: `broker-${id}`, port, securityProtocol: 'PLAINTEXT' }) as const,
  );
  return { id: id as BrokerId, endpoints, fenced };
}

test.each([
  ['kafka', 'listeners'],
  ['grpc', 'grpc.listeners'],
])('a broker reports the running brokers that the clients of its %s listener cannot see', (protocol, setting) => {
  const unnamed = { [protocol]: 1 };
  const internal = { ...unnamed, [`${protocol}:INTERNAL`]: 1 };
  const both = { ...internal, [`${protocol}:EXTERNAL`]: 2 };
  const remediesWith = (ports: Record<string, number>, fenced = false): string[] =>
    listenerFindings([broker(1, both), broker(2, ports, fenced)], 1).map(({ remedy }) => remedy);

  const advice = `add EXTERNAL to the ${setting} setting of node 2, with a rolling restart`;
  expect([remediesWith(internal), remediesWith(unnamed)]).toEqual([[advice], [advice]]);
  expect([remediesWith(both), remediesWith(internal, true)]).toEqual([[], []]);
});
