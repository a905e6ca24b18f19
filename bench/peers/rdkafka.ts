/** The used part of node-rdkafka. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { rdKafkaFolder } from '../../test-e2e/support/programs/node-rdkafka.ts';

/** Its callbacks. */
export type Called<Result> = (error: Error | null, result: Result) => void;

/** A message that was read. */
export interface ReadMessage {
  readonly offset: number;
}

/** Its producer. */
export interface RdProducer {
  connect(options: object, called: Called<unknown>): void;
  disconnect(called: Called<unknown>): void;
  setPollInterval(ms: number): void;
  produce(
    topic: string,
    partition: number | null,
    value: Buffer,
    key: null,
    timestamp: number,
    opaque?: unknown,
  ): unknown;
  on(event: 'delivery-report', listener: Called<{ readonly opaque: unknown }>): void;
  on(event: 'event.error', listener: (error: Error) => void): void;
}

/** Its consumer. */
export interface RdConsumer {
  connect(options: object, called: Called<unknown>): void;
  disconnect(called: Called<unknown>): void;
  assign(partitions: ReadonlyArray<{ topic: string; partition: number; offset: number }>): void;
  setDefaultConsumeTimeout(ms: number): void;
  consume(count: number, called: Called<readonly ReadMessage[]>): void;
}

/** The module. */
export interface RdKafka {
  readonly Producer: new (global: object, topic: object) => RdProducer;
  readonly KafkaConsumer: new (global: object, topic: object) => RdConsumer;
}

/** Loads the module that `findRdKafka` has found. */
export const loadRdKafka = (): RdKafka => createRequire(join(rdKafkaFolder, 'package.json'))('node-rdkafka') as RdKafka;
