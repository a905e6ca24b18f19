import { expect, it } from 'vitest';
import {
  checkConverted,
  errorTextOf,
  isHollow,
  originalHeadersOf,
  originalPartitionOf,
  originalTimestampOf,
  seenOriginOf,
} from '../src/dead-letters.ts';

const header = (key: string, value: string) => ({ key, value });
const origin = header('ottla.streams.topic', 'orders');

it('tells a letter without the bytes of its record from the letter of a tombstone', () => {
  expect(isHollow({ value: null, headers: [origin, header('ottla.streams.omitted', 'true')] })).toBe(true);
  expect(isHollow({ value: null, headers: [header('__dlq.errors.omitted', 'too-large')] })).toBe(true);
  expect(isHollow({ value: null, headers: [header('ottla.consumer.omitted', 'true')] })).toBe(true);
  expect(isHollow({ value: null, headers: [origin] })).toBe(false);
});

it('returns a letter only to a topic that the user has seen', () => {
  const letter = { offset: 7, value: 'x', headers: [origin, header('__connect.errors.topic', 'payments')] };

  expect(seenOriginOf(letter, ['orders', 'payments'])).toBe('payments');
  expect(() => seenOriginOf(letter, ['orders'])).toThrow('offset 7 names a further topic, payments');
  expect(() => seenOriginOf({ ...letter, headers: [] }, ['orders'])).toThrow('names no topic');
});

it('keeps the letter of a Connect source from the topic whose converter it has not passed', () => {
  const ofSource = [header('__connect.errors.topic', 'orders'), header('__connect.errors.stage', 'VALUE_CONVERTER')];
  const ofSink = [...ofSource, header('__connect.errors.offset', '3')];
  const check = (headers: typeof ofSink, topic: string) => checkConverted({ offset: 7, value: 'x', headers }, topic);

  expect(() => check(ofSource, 'orders')).toThrow('dead letter of a Connect source');
  expect(() => check([...ofSink, ...ofSource], 'orders')).toThrow('dead letter of a Connect source');
  expect([check(ofSource, 'archive'), check(ofSink, 'orders'), check([...ofSource, origin], 'orders')]).toEqual([
    'archive',
    'orders',
    'orders',
  ]);
});

const ofStreams = [header('ottla.streams.error', 'unlucky'), origin, header('ottla.streams.partition', '1')];
const dlt = (name: string, value: string) => header(`kafka_dlt-${name}`, value);
const connect = (name: string, value: string) => header(`__connect.errors.${name}`, value);
const thrown = [dlt('original-topic', 'orders'), dlt('exception-fqcn', 'TypeError')];

it.each([
  ['a stream application', [], 'unlucky', 1],
  ['a consumer', [...thrown, dlt('exception-message', 'no id'), header('ottla.consumer.partition', '12')], 'no id', 12],
  ['an error without a message or a partition', [...thrown, dlt('exception-message', '')], 'TypeError', undefined],
  ['Spring', [...thrown, dlt('original-partition', '\0\0\u0001\u0082')], 'TypeError', 386],
  ['a sink', [connect('topic', 'orders'), connect('partition', '0'), connect('exception.message', 'full')], 'full', 0],
])('reads the error and the partition of the last failure, that of %s', (_, last, error, partition) => {
  const letter = { value: 'x', headers: [...ofStreams, ...last] };

  expect([errorTextOf(letter), originalPartitionOf(letter)]).toEqual([error, partition]);
});

it.each([
  ['a consumer', [header('kafka_dlt-original-topic', 't'), header('ottla.consumer.timestamp', '300')], 300],
  ['Streams', [header('ottla.streams.error', 'down'), origin, header('ottla.streams.timestamp', '300')], 300],
  ['Connect', [header('__connect.errors.topic', 't'), header('__connect.errors.stage', 'TASK_PUT')], 900],
  [
    'Spring',
    [header('kafka_dlt-original-topic', 't'), header('kafka_dlt-original-timestamp', '\0\0\0\0\0\0\x01\x2c')],
    300,
  ],
  ['an older consumer', [header('kafka_dlt-original-topic', 't')], undefined],
])('finds the headers and the timestamp of the record in a letter of %s', (_, added, timestamp) => {
  // The record is itself the dead letter of another consumer.
  const own = [header('id', '1'), header('kafka_dlt-original-topic', 'first'), header('ottla.consumer.timestamp', '1')];
  const headers = [...own, ...added];

  expect(originalHeadersOf(headers)).toEqual(own);
  expect(originalTimestampOf({ value: 'x', headers, timestamp: 900 })).toBe(timestamp);
});
