/** The transaction coordinator: Kafka's responses, timeouts, fail-over and limits. */
import { ErrorCode } from '@ottla/base';
import { describe, expect, test } from 'vitest';
import type { ProducerEpoch } from '../../src/index.ts';
import { markerWaitersMax, markerWaitMsMax } from '../../src/limits.ts';
import { adding, idExpirationMs, identityOf, newProducer, TransactionRig, timeoutMs } from './rig.ts';

const { NONE, PRODUCER_FENCED: FENCED, INVALID_TXN_STATE: INVALID } = ErrorCode;

function init(rig: TransactionRig, known = newProducer): ProducerEpoch {
  const reply = rig.ask('init', { ...identityOf(known), timeoutMs });
  expect(reply.error).toBe(NONE);
  return identityOf(reply);
}

function opened(): { rig: TransactionRig; producer: ProducerEpoch } {
  const rig = new TransactionRig();
  const producer = init(rig);
  rig.ask('enlist', adding(producer, 0));
  return { rig, producer };
}

describe('the end of a transaction', () => {
  /** The state, the request, and the errors for the epoch before the present one and for the present one. */
  test.each([
    ['Empty', 'abort', FENCED, NONE],
    ['Empty', 'commit', FENCED, INVALID],
    ['CompleteAbort', 'abort', NONE, NONE],
    ['CompleteAbort', 'commit', INVALID, INVALID],
    ['CompleteCommit', 'abort', INVALID, NONE],
    ['CompleteCommit', 'commit', NONE, INVALID],
  ])('with an epoch for each transaction, %s responds to %s as Kafka does', (state, request, repeated, present) => {
    const { rig, producer } = opened();
    const next = identityOf(rig.ask('end', { ...producer, commit: state === 'CompleteCommit', raisesEpoch: true }));
    rig.mark();
    const current = state === 'Empty' ? init(rig) : next;
    const end = { commit: request === 'commit', raisesEpoch: true };

    const before = rig.ask('end', { ...current, producerEpoch: current.producerEpoch - 1, ...end });

    expect(rig.state.state).toBe(state);
    expect([before.error, rig.ask('end', { ...current, ...end }).error]).toEqual([repeated, present]);
  });

  test('an old producer keeps its epoch, may repeat its request, and cannot change the outcome', () => {
    const { rig, producer } = opened();
    const end = (commit: boolean): number => rig.ask('end', { ...producer, commit, raisesEpoch: false }).error;

    const whileEnding = [end(true), end(true), end(false)];
    const markers = rig.mark();

    expect([...whileEnding, end(true), end(false)]).toEqual([NONE, NONE, INVALID, NONE, INVALID]);
    expect(markers).toMatchObject([{ ...producer, commit: true, hasNextEpoch: false }]);
  });

  test.each([true, false])(
    'FAULT-99 a later epoch than the stored one ends nothing (raises the epoch: %s)',
    (raisesEpoch) => {
      const { rig, producer } = opened();

      const { error } = rig.ask('end', { ...producer, producerEpoch: 1, commit: true, raisesEpoch });

      expect([error, rig.state.state]).toEqual([FENCED, 'Ongoing']);
    },
  );

  test('a fenced producer does not take the commit of an old producer for its own', () => {
    const rig = new TransactionRig();
    const first = init(rig);
    const second = init(rig);
    rig.ask('enlist', adding(second, 0));
    rig.ask('end', { ...second, commit: true, raisesEpoch: false });
    rig.mark();

    expect(rig.ask('end', { ...first, commit: true, raisesEpoch: true }).error).toBe(FENCED);
  });

  test('the next transaction waits for the markers, but not for long, and not in any number', () => {
    const { rig, producer } = opened();
    const next = rig.ask('end', { ...producer, commit: true, raisesEpoch: true });
    const codes: number[] = [];
    const add = (): void => rig.send('enlist', adding(next, 1), (reply) => codes.push(...reply));

    for (let count = 0; count <= markerWaitersMax; count += 1) add();
    expect(codes).toEqual([ErrorCode.CONCURRENT_TRANSACTIONS]);
    rig.wait(markerWaitMsMax);
    expect(rig.waiting).toBe(0);
    add();
    rig.mark();

    expect(codes.slice(-2)).toEqual([ErrorCode.CONCURRENT_TRANSACTIONS, NONE]);
    expect(rig.state.partitions).toEqual(new Map([['t', new Set([1])]]));
  });
});

test('FAULT-97 a write is verified only for a partition of the open transaction', () => {
  const { rig, producer } = opened();
  const verify = (): readonly number[] => rig.ask('enlist', { ...adding(producer, 0, 1), verifyOnly: true });

  expect(verify()).toEqual([NONE, ErrorCode.TRANSACTION_ABORTABLE]);
  rig.ask('end', { ...producer, commit: false, raisesEpoch: false });
  expect(verify()[0]).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
  rig.mark();
  expect(verify()[0]).toBe(ErrorCode.TRANSACTION_ABORTABLE);
});

describe('init', () => {
  test('FAULT-111 a second producer aborts the open transaction, and the first one cannot return', () => {
    const { rig, producer } = opened();
    const replies: ProducerEpoch[] = [];

    rig.send('init', { ...newProducer, timeoutMs }, (reply) => replies.push(identityOf(reply)));
    const markers = rig.mark();
    rig.ask('enlist', adding(replies[0]!, 0));

    expect(markers).toMatchObject([{ commit: false, producerEpoch: 1 }]);
    expect(replies).toEqual([{ ...producer, producerEpoch: 2 }]);
    expect(rig.ask('enlist', adding(producer, 0))).toEqual([FENCED]);
    expect(rig.ask('end', { ...producer, commit: false, raisesEpoch: true }).error).toBe(FENCED);
    expect(rig.ask('init', { ...producer, timeoutMs }).error).toBe(FENCED);
    expect(rig.state.state).toBe('Ongoing');
  });

  test('FAULT-110 producers with different transactional ids do not fence each other', () => {
    const rig = new TransactionRig();
    const ids = ['a', 'b', 'c'];

    const producers = ids.map((transactionalId) => ({
      transactionalId,
      ...rig.ask('init', { transactionalId, ...newProducer, timeoutMs }),
    }));

    expect(new Set(producers.map(({ producerId }) => producerId)).size).toBe(3);
    for (const one of producers)
      expect(rig.ask('enlist', { ...adding(one, 0), transactionalId: one.transactionalId })).toEqual([NONE]);
  });

  test('a repeated request for the next epoch gets the same one, and a late one aborts nothing', () => {
    const rig = new TransactionRig();
    const first = init(rig);

    const [second, again] = [init(rig, first), init(rig, first)];
    rig.ask('enlist', adding(second, 0));

    expect([second.producerEpoch, again.producerEpoch]).toEqual([1, 1]);
    expect(rig.ask('init', { ...first, timeoutMs }).error).toBe(FENCED);
    expect(rig.state.state).toBe('Ongoing');
  });

  test('FAULT-101 repeated attempts to fence use one epoch while the markers cannot be written', () => {
    const { rig } = opened();

    for (let attempt = 0; attempt < 600; attempt += 1) {
      rig.send('init', { ...newProducer, timeoutMs }, () => undefined);
      rig.wait(1000);
      if (attempt % 100 === 0) rig.failOver();
    }

    expect(rig.state).toMatchObject({ state: 'PrepareAbort', producerEpoch: 1 });
  });

  test('after the last epoch comes a new producer id, when the broker has one', () => {
    const rig = new TransactionRig();
    init(rig);
    const last = rig.skipTo(32_766);

    rig.hasProducerIds = false;
    expect(rig.ask('init', { ...last, timeoutMs }).error).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
    rig.hasProducerIds = true;

    const next = { producerId: last.producerId + 1, producerEpoch: 0 };
    expect([init(rig, last), init(rig, last)]).toEqual([next, next]);
  });
});

describe('time', () => {
  test.each([0, -1, 900_001])('FAULT-105 the timeout %d is refused', (requested) => {
    const { error } = new TransactionRig().ask('init', { ...newProducer, timeoutMs: requested });

    expect(error).toBe(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
  });

  test('FAULT-105 the timeout counts from the first write, also after a fail-over, and a late commit fails', () => {
    const { rig, producer } = opened();

    rig.wait(timeoutMs / 2);
    rig.ask('enlist', adding(producer, 1));
    rig.failOver();
    rig.wait(timeoutMs / 2 - 1);
    expect(rig.markers).toEqual([]);
    rig.wait(1);

    expect(rig.ask('end', { ...producer, commit: true, raisesEpoch: true }).error).toBe(INVALID);
    expect(rig.mark()).toMatchObject([
      { commit: false, producerEpoch: 1, partitions: [{ partition: 0 }, { partition: 1 }] },
    ]);
    expect(init(rig, producer).producerEpoch).toBe(1);
  });

  test('FAULT-102 FAULT-103 a commit outlasts the timeout, and the next coordinator sends its markers again', () => {
    const { rig, producer } = opened();
    const next = rig.ask('end', { ...producer, commit: true, raisesEpoch: true });
    const sent = [...rig.markers];

    rig.wait(2 * idExpirationMs);
    rig.failOver();

    expect(rig.mark()).toEqual(sent);
    expect(rig.ask('end', { ...producer, commit: true, raisesEpoch: true })).toEqual(next);
  });

  test('an unused id stays while the clock may be wrong', () => {
    const memory = { bytesMax: Infinity, usedBytes: 0, evictableBytes: 0 };
    const rig = new TransactionRig(memory);
    init(rig);
    rig.pausesExpiry = true;

    rig.wait(idExpirationMs);
    expect(memory.usedBytes).toBeGreaterThan(0);
    rig.pausesExpiry = false;
    rig.wait(60_000);

    expect(memory.usedBytes).toBe(0);
  });

  test('an unused id expires with its memory and its record, and its producer can begin again', () => {
    const memory = { bytesMax: Infinity, usedBytes: 0, evictableBytes: 0 };
    const rig = new TransactionRig(memory);
    const producer = init(rig);

    rig.wait(idExpirationMs);
    expect(memory.usedBytes).toBe(0);
    rig.failOver();

    expect(rig.ask('enlist', adding(producer, 0))).toEqual([ErrorCode.INVALID_PRODUCER_ID_MAPPING]);
    expect(init(rig, producer).producerId).not.toBe(producer.producerId);
  });
});

test('full memory refuses new ids first, then partitions, and never the end of a transaction', () => {
  const memory = { bytesMax: 20_000, usedBytes: 0, evictableBytes: 0 };
  const rig = new TransactionRig(memory);
  const producer = init(rig);
  const errors = Array.from(
    { length: 30 },
    (_, id) => rig.ask('init', { transactionalId: `${id}`, ...newProducer, timeoutMs }).error,
  );

  expect([errors[0], errors.at(-1)]).toEqual([NONE, ErrorCode.POLICY_VIOLATION]);
  expect(rig.ask('enlist', adding(producer, 0))).toEqual([NONE]);
  expect(rig.ask('enlist', adding(producer, ...Array(100).keys()))[0]).toBe(ErrorCode.POLICY_VIOLATION);
  expect(memory.usedBytes).toBeLessThanOrEqual(memory.bytesMax);
  expect(rig.ask('end', { ...producer, commit: true, raisesEpoch: true }).error).toBe(NONE);
});

test("the records have Kafka's format", () => {
  const { rig, producer } = opened();
  rig.ask('end', { ...producer, commit: true, raisesEpoch: true });
  const { key, value } = rig.log.at(-1)!;
  const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
  const time = '00000000000f4240';

  expect(hex(key)).toBe('000000026964');
  // Version, producer id, epoch, timeout, state, one topic with one partition, two times, and the tag of the protocol.
  const fields = ['0001', '0000000000000064', '0001', '0000ea60', '02', '020274020000000000', time, time, '0102020002'];
  expect(hex(value!)).toBe(fields.join(''));
});
