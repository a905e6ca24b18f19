/**
 * Warns of options that a client does not know. JavaScript accepts any property, so KafkaJS's `autoCommit: false` would be ignored in
 * silence. It is no error, because programs pass objects with further properties.
 */

import { type Logger, nearestName } from '@ottla/base';
import type { Duration } from './duration.ts';
import { InvalidOptionError } from './errors/errors.ts';
import { warnedOptionsMax } from './limits.ts';
import { bootstrapServerDefault, type ClientOptions } from './options.ts';
import { isDatabaseHandle } from './outbox.ts';
import { optionalWriterOf } from './transactional-writer.ts';

/** The options of a constructor or call. */
export interface KnownOptions<Options = unknown> {
  /** The event of the warning. */
  readonly event: string;
  /** The constructor or call, for the warning. */
  readonly of: string;
  /** All names. The type checker refuses a list that is not complete. */
  readonly names: Readonly<Record<keyof Options, true>>;
  /** Our option for each name of another client. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** What to do, for names that have no such option. */
  readonly advice?: Readonly<Record<string, string>>;
  /** Options without which the call changes more than its caller wants. A misspelling of one is rejected. */
  readonly restricting?: readonly string[];
  /** The options of the constructor, if this is a call. */
  readonly outer?: KnownOptions;
}

/** The options of every client. */
export const clientOptionNames: Required<Pick<KnownOptions<ClientOptions>, 'names' | 'renamed' | 'advice'>> = {
  names: {
    client: true,
    bootstrapServers: true,
    clientId: true,
    sasl: true,
    tls: true,
    requestTimeoutMs: true,
    metadataMaxAgeMs: true,
    retryBackoffMs: true,
    retryBackoffMaxMs: true,
    logger: true,
    openTelemetry: true,
    clusterChange: true,
    platform: true,
  },
  renamed: {
    brokers: 'bootstrapServers',
    ssl: 'tls',
    bootstrapBrokers: 'bootstrapServers',
    metadataBrokerList: 'bootstrapServers',
    hosts: 'bootstrapServers',
    requestTimeout: 'requestTimeoutMs',
    connectionTimeout: 'requestTimeoutMs',
    metadataMaxAge: 'metadataMaxAgeMs',
    retry: 'retryBackoffMs and retryBackoffMaxMs',
    logLevel: 'logger',
    logCreator: 'logger',
    tracing: 'openTelemetry',
    telemetry: 'openTelemetry',
  },
  advice: {},
};

/** Logs one warning for each unknown option that has a value. */
export function warnOfUnknownOptions(logger: Logger, options: object, known: KnownOptions): void {
  for (const [option, value] of Object.entries(options)) {
    if (value === undefined || Object.hasOwn(known.names, option)) continue;
    const { outer } = known;
    const advice =
      exactAdvice(option, known, '') ??
      (outer === undefined ? undefined : exactAdvice(option, outer, ` of ${outer.of}`)) ??
      nearestAdvice(option, known);
    const lacksServers =
      /bootstrapServers\??$/.test(advice) &&
      ((options as ClientOptions<Duration>).bootstrapServers ?? (options as ClientOptions<Duration>).client) ===
        undefined;
    const effect = lacksServers ? ` and connects to ${bootstrapServerDefault}` : '';
    logger.warn(known.event, { option, advice: `${known.of} ignores this option${effect}; ${advice}` });
  }
}

/** Logs one warning for each of these options that has a value other than false. They are known, but have nothing to act on. */
export function warnOfIgnoredOptions(
  logger: Logger,
  options: object | undefined,
  { event, names, advice }: { readonly event: string; readonly names: readonly string[]; readonly advice: string },
): void {
  for (const option of names)
    if (((options as Record<string, unknown> | undefined)?.[option] ?? false) !== false)
      logger.warn(event, { option, advice });
}

/** A caller that passes one of these relies on it: ignoring `transaction` would store a record whose transaction is aborted. */
const safetyOptions = [
  'transaction',
  'tx',
  'expected',
  'deduplicate',
  'idempotencyKey',
  'customId',
  'validateOnly',
  'dryRun',
];

/**
 * Checks the options of a call. It warns of unknown ones, and throws an `InvalidOptionError` for an unknown one that promises safety,
 * or that is a misspelling of such an option of the call. Without unknown options it allocates nothing.
 */
export function checkCallOptions(logger: Logger, options: object, known: KnownOptions): void {
  // Kysely's transaction has only private fields, so the loop would not see it.
  if (isDatabaseHandle(options) && isWrite(known)) throw misplacedDatabase(known);
  for (const option in options) {
    if (option in known.names) continue;
    const value = (options as Record<string, unknown>)[option];
    if (value === undefined) continue;
    if ((optionalWriterOf(options) ?? optionalWriterOf(value)) !== undefined) throw misplacedTransaction(known);
    if (isWrite(known) && isDatabaseHandle(value)) throw misplacedDatabase(known);
    const meant = nearestName(option, Object.keys(known.names));
    // `validateOnly: false` asks for nothing, but `expected: null` asks for a new key.
    const isOff = value === false || (value === null && (meant ?? option) !== 'expected');
    const restricts = known.restricting?.some((name) => name === meant || name === known.renamed?.[option]) ?? false;
    if (!isOff && (restricts || safetyOptions.some((name) => name === option || name === meant)))
      throw new InvalidOptionError(
        `${known.of} cannot honour the option ${option}, and has done nothing; ${exactAdvice(option, known, '') ?? nearestAdvice(option, known)}`,
      );
    if (isFirstWarning(logger, `${known.of} ${option}`)) warnOfUnknownOptions(logger, { [option]: value }, known);
  }
}

/** Calls that change an application's jobs or keys, and cannot join a transaction. */
const immediateWrites = [
  'cancel',
  'promote',
  'drain',
  'redrive',
  'removeDead',
  'unschedule',
  'pause',
  'resume',
  'put',
  'compareAndSet',
  'delete',
  'deletePrefix',
];

/** Its effect would survive a rollback. Other calls may get an application's context, with its signal and its database. */
function isWrite({ of, names }: KnownOptions): boolean {
  return 'db' in names || 'transaction' in names || immediateWrites.includes(of);
}

/** As in `update(key, decide, transaction)`, or with Knex's `{ trx }`. */
function misplacedTransaction({ of, names, advice }: KnownOptions): InvalidOptionError {
  const remedy =
    'transaction' in names ? 'pass it as { transaction }' : (advice?.['transaction'] ?? 'this call takes none');
  return new InvalidOptionError(`${of} cannot honour the transaction, and has done nothing; ${remedy}`);
}

/** As in `send(record, tx)`, or with pg-boss's `{ db }` on a call that has no such option. */
function misplacedDatabase({ of, names }: KnownOptions): InvalidOptionError {
  const remedy =
    'db' in names
      ? 'pass it in the options of the call, as { db }'
      : 'only add, addMany and the sends of a producer take one, so make this call after the commit';
  return new InvalidOptionError(`${of} cannot honour the transaction of a database, and has done nothing; ${remedy}`);
}

const warned = new WeakMap<Logger, Set<string>>();

/** A loop of sends would otherwise log a line for each record. */
export function isFirstWarning(logger: Logger, subject: string): boolean {
  const subjects = warned.get(logger) ?? new Set();
  if (subjects.has(subject)) return false;
  if (subjects.size < warnedOptionsMax) warned.set(logger, subjects.add(subject));
  return true;
}

/** `group.id`, `group_id` and `groupID` all mean `groupId`. */
function exactAdvice(
  option: string,
  { names, renamed = {}, advice = {} }: KnownOptions,
  where: string,
): string | undefined {
  const plain = (name: string): string => name.toLowerCase().replace(/[-_.]/g, '');
  const isMeant = (name: string): boolean => plain(name) === plain(option);
  const valueIn = (table: Readonly<Record<string, string>>) =>
    Object.entries(table).find(([name]) => isMeant(name))?.[1];
  const ours = Object.keys(names).find(isMeant) ?? valueIn(renamed);
  return ours === undefined ? valueIn(advice) : `use the option ${ours}${where}`;
}

function nearestAdvice(option: string, { names }: KnownOptions): string {
  const nearest = nearestName(option, Object.keys(names));
  return nearest === undefined ? `its options are ${Object.keys(names).join(', ')}` : `did you mean ${nearest}?`;
}
