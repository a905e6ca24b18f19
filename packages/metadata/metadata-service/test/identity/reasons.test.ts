import { RpcError } from '@ottla/base';
import { unreachedText } from '@ottla/raft-node';
import { expect, test } from 'vitest';
import { withNextStep } from '../../src/identity/reasons.ts';

const unreached = (message: string, address = 'a:9094'): string =>
  unreachedText(new RpcError('unavailable', message), address);

test.each([
  [unreached('connect ECONNREFUSED'), 'start that node'],
  [unreached('getaddrinfo ENOTFOUND a'), 'correct the name'],
  [unreached('connect EHOSTUNREACH'), 'check the address'],
  [unreachedText(new RpcError('deadlineExceeded', 'late'), 'a:9094'), 'check the address'],
  [unreachedText(new RpcError('unauthenticated', 'This port requires TLS; use the SDK'), 'a:9094'), 'both need'],
  [unreached('TLS with a:9094 failed: the port answers in plain text'), 'both need'],
])('"%s" is followed by one step', (fault, step) => {
  expect(withNextStep([fault]).split('; ')).toEqual([fault, expect.stringContaining(step)]);
});

test('a step stands once for several nodes, and a fault with its own advice gets none', () => {
  const closed = ['a:9094', 'b:9094'].map((address) => unreached('connect ECONNREFUSED', address));
  const refused = unreachedText(new RpcError('permissionDenied', 'Start it with --metadata-nodes.'), 'a:9094');

  expect(withNextStep(closed).match(/start that node/g)).toHaveLength(1);
  expect(withNextStep([refused])).toBe(refused);
});
