/** The error of a failed connection has the address, and a hint about the cause. */
import { Metadata, status } from '@grpc/grpc-js';
import { RpcError } from '@ottla/base';
import { expect, it } from 'vitest';
import { statusOf } from '../../src/grpc/status.ts';
import { errorOf } from '../../src/index.ts';
import { statusMessageCharsMax } from '../../src/limits.ts';

it.each([
  ['/ottla.v1.Admin/ListTopics', 'gRPC port (9093 '],
  ['/ottla.peer.v1.Raft/Deliver', 'peer port (9094 '],
])('the error of %s names the listener that was not reached', (about, listener) => {
  const details = 'connect ECONNREFUSED 127.0.0.1:1';
  const error = errorOf({ code: status.UNAVAILABLE, details, metadata: new Metadata() }, about);

  expect(error.message).toContain(`${about} did not reach a node: ${details}; `);
  expect(error.message).toContain(listener);
});

it('a call that has waited in vain for a connection reports that', () => {
  const details = 'Channel closed before call started';
  const { message } = errorOf({ code: status.UNAVAILABLE, details, metadata: new Metadata() }, '/ottla.v1.A/B');

  expect(message).toContain('did not reach a node: no connection was established in time; is one running');
});

it('a refused connection to the gRPC port may be to a node that is starting, so its readiness is named', () => {
  const message = (about: string, details: string): string =>
    errorOf({ code: status.UNAVAILABLE, details, metadata: new Metadata() }, about).message;

  expect(message('/ottla.v1.Admin/ListTopics', 'connect ECONNREFUSED 127.0.0.1:1')).toContain('/readyz');
  expect(message('/ottla.v1.Admin/ListTopics', 'read ECONNRESET')).not.toContain('/readyz');
  expect(message('/ottla.peer.v1.Raft/Deliver', 'connect ECONNREFUSED 127.0.0.1:1')).not.toContain('/readyz');
});

it('a long message is truncated between two characters, and characters that headers do not support are replaced', () => {
  const details = (message: string): string => statusOf(new RpcError('internal', message)).details;

  expect(details('a'.repeat(3_000))).toHaveLength(statusMessageCharsMax);
  expect(details(`a${'😀'.repeat(3_000)}`)).toMatch(/^a(😀){170}$/u);
  expect(details('half \ud83d of one')).toBe('half \ufffd of one');
  expect(() => encodeURI(details('é😀'.repeat(3_000)))).not.toThrow();
});

it.each([
  [status.INTERNAL, 'Received RST_STREAM with code 2 (Internal server error)'],
  [status.INTERNAL, 'Received RST_STREAM with code 0 (Call ended without gRPC status)'],
  [status.CANCELLED, 'Call cancelled'],
  [status.RESOURCE_EXHAUSTED, 'Bandwidth exhausted or memory limit exceeded'],
  [status.UNKNOWN, 'Received HTTP status code 413'],
])('a stream that a proxy ends with %i "%s" counts as a lost connection', (code, details) => {
  const error = errorOf({ code, details, metadata: new Metadata() }, '/ottla.v1.Log/Produce');

  expect(error).toMatchObject({ code: 'unavailable', isUnprocessed: false });
  expect(error.message).toContain('client_max_body_size');
});

it.each([
  ['No connection established. Last error: connect ECONNREFUSED 127.0.0.1:1', 'refused'],
  ['Name resolution failed for target dns:a', 'unresolved'],
  ['No connection established. Last error: connect EHOSTUNREACH 10.0.0.1:1', 'noRoute'],
  ['No connection established. Last error: Protocol error', 'otherProtocol'],
  ['No connection established. Last error: Error: any words', 'tlsFailed'],
])('"%s" has the reason %s', (details, reason) => {
  const outcome = { code: status.UNAVAILABLE, details, metadata: new Metadata() };

  expect(errorOf(outcome, '/ottla.v1.A/B', 'any words')).toMatchObject({ reason, isUnprocessed: true });
});

it('the status of a node is no failed connection, whatever its words are', () => {
  const message = 'No connection established to the bucket: ECONNREFUSED';

  const error = errorOf(statusOf(new RpcError('unavailable', message)), '/ottla.v1.A/B');

  expect(error).toMatchObject({ message, reason: undefined, isUnprocessed: false });
});
