import { expect, test } from 'vitest';
import { plainMessage } from '../../src/output/report-error.ts';

test('a message for operators has no path of a gRPC method', () => {
  const error = new Error('list topics: /ottla.v1.Topics/ListTopics did not reach a node: /data/ottla.v1/x');

  expect(plainMessage(error)).toBe('list topics: the request did not reach a node: /data/ottla.v1/x');
});

test('the response of an older node stays a sentence', () => {
  const error = new Error('The server does not implement the method /ottla.v1.Queues/Describe');

  expect(plainMessage(error)).toBe('The server does not implement the request');
});
