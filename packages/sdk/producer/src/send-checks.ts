/** Reports the options of a send, and the fields of its records, that the producer does not know. */
import type { Logger } from '@ottla/base';
import {
  type AbortOptions,
  checkCallOptions,
  isDatabaseHandle,
  type KnownOptions,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { unknownFieldsMax } from './limits.ts';
import { producerOptionNames } from './option-names.ts';

const optionNames: KnownOptions<AbortOptions> = {
  event: producerOptionNames.event,
  of: 'send',
  names: { signal: true },
  outer: producerOptionNames,
  advice: { transaction: 'use transaction.send(record)', expected: 'use append of a KeyedTopic' },
};

const sendNames: KnownOptions = { ...optionNames, names: { signal: true, db: true } };

const recordNames: KnownOptions = {
  ...optionNames,
  names: { topic: true, key: true, value: true, partition: true, headers: true, timestamp: true },
  advice: { ...optionNames.advice, signal: 'the call is send(record, { signal })' },
};

const databaseFields = ['db', 'tx', 'trx', 'transaction'];

export class SendChecks {
  readonly #logger: Logger;
  /** Fields that need no further warning. A program may pass on the record of a consumer. */
  readonly #reported = new Set([...Object.keys(recordNames.names), 'offset', 'leaderEpoch']);

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Warns of unknown options. Throws an `InvalidOptionError` for one that is unsafe to ignore, such as `transaction`. */
  options(options: AbortOptions | undefined): void {
    // The transactions of Knex and postgres.js are functions.
    if (typeof options === 'object' || typeof options === 'function')
      checkCallOptions(this.#logger, options, sendNames);
  }

  /** Checks the options of a call whose only option is `signal`, and returns that. */
  signalOf(call: string, options: AbortOptions | undefined): AbortSignal | undefined {
    if (typeof options === 'object') checkCallOptions(this.#logger, options, { ...optionNames, of: call });
    return options?.signal;
  }

  /** Checks the fields of a record. `prepare` rejects a record that is no object. */
  record(record: object): void {
    if (typeof record !== 'object') return;
    for (const field in record)
      if (field !== 'topic' && field !== 'value' && field !== 'key' && field !== 'timestamp' && field !== 'partition')
        this.#otherField(field, (record as Record<string, unknown>)[field]);
  }

  /** Throws for a misplaced option, and warns of other fields. The value decides, since `transaction` may just be a payment's id. */
  #otherField(field: string, value: unknown): void {
    const isTransaction = field === 'transaction' && typeof (value as { send?: unknown } | null)?.send === 'function';
    const isCondition = field === 'expected' && (value === null || Number.isInteger(value));
    if (databaseFields.includes(field) && isDatabaseHandle(value))
      checkCallOptions(this.#logger, { record: value }, sendNames);
    if (isTransaction || isCondition) checkCallOptions(this.#logger, { [field]: value }, recordNames);
    if (value === undefined || this.#reported.has(field) || this.#reported.size >= unknownFieldsMax) return;
    this.#reported.add(field);
    warnOfUnknownOptions(this.#logger, { [field]: value }, recordNames);
  }
}
