import { createRecordingLogger, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { AuditLog } from '../src/audit-log.ts';
import { auditEventsPerSecondMax, auditRepeatMs } from '../src/limits.ts';
import type { Client } from '../src/login-types.ts';
import type { Caller } from '../src/principal.ts';

const caller: Caller = { principal: { kind: 'user', name: 'alice' }, clientId: 'app', host: 'host', listener: 'grpc' };

function auditLog() {
  const time = new VirtualTime();
  const logger = createRecordingLogger();
  const audit = new AuditLog({ clock: time.clock, timers: time.timers, logger }, true);
  const refuse = (name: string): void =>
    audit.refused(caller, { operation: 'read', resource: { kind: 'topic', name } });
  return { time, audit, refuse, events: logger.events };
}

test('repeats of a refusal are counted in its next event', async () => {
  const { time, refuse, events } = auditLog();

  for (let count = 0; count < 4; count += 1) refuse('orders');
  await time.advance(auditRepeatMs);
  refuse('orders');

  expect(events.map(({ fields }) => fields['repeats'])).toEqual([undefined, 3]);
});

test('a flood of refusals displaces no change, and the dropped events are counted', async () => {
  const { time, audit, refuse, events } = auditLog();

  for (let number = 0; number < auditEventsPerSecondMax.refused + 5; number += 1) refuse(`topic-${number}`);
  audit.changed(caller, 'topic.delete');
  await time.advance(1_000);

  expect(events.slice(auditEventsPerSecondMax.refused)).toMatchObject([
    { event: 'audit.changed', fields: { action: 'topic.delete', user: 'alice' } },
    { event: 'audit.dropped', fields: { kind: 'refused', count: 5 } },
  ]);
});

test("the console's requests before a login, and its denied descriptions, are logged without a warning", () => {
  const { audit, events } = auditLog();
  const resource = { kind: 'topic', name: 'orders' } as const;

  for (const listener of ['http', 'grpc'] as const) {
    const client: Client = { listener, host: 'host', port: 1, security: { protocol: 'SASL_SSL' } };
    audit.loginMissing(client, 'no login');
    audit.loginFailed(client, { reason: 'wrong password' });
    for (const operation of ['describeConfigs', 'read'] as const)
      audit.refused({ ...caller, listener }, { operation, resource });
  }

  expect([events[0]?.event, events[4]?.event]).toEqual(['audit.login_required', 'audit.login_failed']);
  const levels = events.map(({ level }) => level);
  expect(levels.slice(0, 4)).toEqual(['info', 'warn', 'info', 'warn']);
  expect(levels.slice(4)).toEqual(['warn', 'warn', 'info', 'warn']);
});

test("over gRPC, the denied configs of the cluster are a warning, and those of a queue's group are not", () => {
  const { audit, events } = auditLog();

  for (const kind of ['cluster', 'group'] as const)
    audit.refused({ ...caller, listener: 'grpc' }, { operation: 'describeConfigs', resource: { kind, name: 'jobs' } });

  expect(events.map(({ level }) => level)).toEqual(['warn', 'info']);
});

test("a Connect worker's call without credentials is no failed login, but one with a wrong password is", () => {
  const { audit, events } = auditLog();
  const client: Client = {
    listener: 'grpc',
    host: 'host',
    port: 1,
    security: { protocol: 'SASL_SSL' },
    clientId: 'ottla-connect-rest',
  };

  audit.loginMissing(client, 'no login');
  audit.loginFailed(client, { reason: 'wrong password' });

  expect(events).toMatchObject([
    { level: 'info', event: 'audit.login_required' },
    { level: 'warn', event: 'audit.login_failed' },
  ]);
});
