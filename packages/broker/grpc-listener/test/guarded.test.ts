/** FAULT-165: an exception in a handler ends only its call and is logged. */
import { RpcError, type RpcRegistration, type RpcStreamHandler } from '@ottla/base';
import { messagesService } from '@ottla/rpc';
import { createRecordingLogger } from '@ottla/testing';
import { expect, test } from 'vitest';
import { guarded } from '../src/guarded.ts';

test.each(['message', 'drained', 'ended', 'closing'] as const)(
  'an exception in the handler of %s ends the call',
  (step) => {
    const logger = createRecordingLogger();
    const reported: string[] = [];
    const inner: RpcStreamHandler<unknown> = {
      message: () => undefined,
      drained: () => undefined,
      ended: () => undefined,
      closing: () => undefined,
      failed: (error) => void reported.push(error.code),
      [step]: () => {
        throw new TypeError('a defect');
      },
    };
    const registration: RpcRegistration = { method: messagesService.publish, handler: () => inner };
    const aborted: RpcError[] = [];
    const stream = { abort: (error: RpcError) => void aborted.push(error) };

    const handler = guarded(registration, logger).handler(stream as never, {} as never);
    const call = handler[step] as (message?: unknown) => void;
    call.call(handler, {});
    call.call(handler, {});

    expect(aborted.map(({ code }) => code)).toEqual(['internal']);
    expect(reported).toEqual(['internal']);
    expect(logger.events.map(({ event }) => event)).toEqual(['grpc.call.failed']);
  },
);

test('a response that is too large for a message is logged', () => {
  const logger = createRecordingLogger();
  const inner: RpcStreamHandler<unknown> = {
    message: () => undefined,
    drained: () => undefined,
    ended: () => undefined,
    failed: () => undefined,
  };
  const registration: RpcRegistration = { method: messagesService.subscribe, handler: () => inner };

  const handler = guarded(registration, logger).handler({} as never, {} as never);
  handler.failed(new RpcError('resourceExhausted', 'too large'));

  expect(logger.events.map(({ event }) => event)).toEqual(['grpc.response.refused']);
});
