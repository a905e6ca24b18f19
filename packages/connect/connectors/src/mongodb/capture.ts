/** Selects the collections that a MongoDB source reads, and opens their change stream. */
import { messageOf } from '@ottla/base';
import { ConnectConfigError, type JsonObject } from '@ottla/connect';
import type { ChangeStream, ChangeStreamOptions, Document, MongoClient, Timestamp } from 'mongodb';
import { RE2JS } from 're2js';
import { type Change, changeProjection, type Namespace, operations, rawFields } from './events.ts';
import { changeWaitMs } from './limits.ts';
import type { SourceConfig } from './settings.ts';

const filterSettings = [
  { setting: 'database.include.list', ofDatabase: true, includes: true },
  { setting: 'database.exclude.list', ofDatabase: true, includes: false },
  { setting: 'collection.include.list', ofDatabase: false, includes: true },
  { setting: 'collection.exclude.list', ofDatabase: false, includes: false },
] as const;

const systemDatabases: readonly string[] = ['admin', 'config', 'local'];

/** Events that remove or move a whole collection, without an event for each of its documents. */
export const structuralChanges: readonly string[] = ['drop', 'rename'];

export const nameOf = ({ db, coll }: Namespace): string => `${db}.${coll}`;

export class Capture {
  readonly #config: SourceConfig;
  readonly #filters: readonly ((typeof filterSettings)[number] & { readonly regex: string; readonly pattern: RE2JS })[];
  /** The parts of `capture.target`. `coll` is empty for a whole database, and both are empty for the whole deployment. */
  readonly #target: Namespace;

  /** Throws a `ConnectConfigError` for an invalid pattern. */
  constructor(config: SourceConfig) {
    const [db = '', ...rest] = (config['capture.target'] ?? '').split('.');
    this.#config = config;
    this.#target = { db, coll: rest.join('.') };
    this.#filters = filterSettings
      .filter(({ setting }) => config[setting].length > 0)
      .map((list) => {
        const regex = `(?i)^(?:${config[list.setting].join('|')})$`;
        try {
          return { ...list, regex, pattern: RE2JS.compile(regex) };
        } catch (cause) {
          throw new ConnectConfigError(`${list.setting} is invalid: ${messageOf(cause)}`, { cause });
        }
      });
  }

  /** The `capture.target` setting: DATABASE, DATABASE.COLLECTION, or empty for the whole deployment. */
  get target(): string {
    return this.#config['capture.target'] ?? '';
  }

  /** The settings that select the collections. The source stores them, to find out after a restart which collections were added. */
  get choice(): JsonObject {
    const chosen = this.#filters.map(({ setting }): [string, string[]] => [setting, [...this.#config[setting]]]);
    return { 'capture.target': this.target, ...Object.fromEntries(chosen) };
  }

  /** A capture that selects collections by a stored `choice` instead of the current settings. */
  with(choice: JsonObject): Capture {
    const textsOf = (name: string): string[] => [choice[name]].flat().filter((one) => typeof one === 'string');
    const chosen = Object.fromEntries(filterSettings.map(({ setting }) => [setting, textsOf(setting)]));
    return new Capture({ ...this.#config, ...chosen, 'capture.target': textsOf('capture.target')[0] });
  }

  has({ db, coll }: Namespace): boolean {
    const isInTarget = [db, ''].includes(this.#target.db) && [coll, ''].includes(this.#target.coll);
    return isInTarget && this.#passesFilters(db, true) && this.#passesFilters(`${db}.${coll}`, false);
  }

  /** Lists the selected collections of one `type`, by name. `hasImages`: MongoDB keeps their documents before and after each change. */
  async collections(
    client: MongoClient,
    type: 'collection' | 'view' | 'timeseries' = 'collection',
  ): Promise<(Namespace & { readonly hasImages: boolean })[]> {
    const listing = { nameOnly: true, authorizedDatabases: true };
    const databases =
      this.#target.db === ''
        ? (await client.db().admin().listDatabases(listing)).databases
        : [{ name: this.#target.db }];
    const found = [];
    for (const { name: db } of databases.filter(
      ({ name }) => !systemDatabases.includes(name) && this.#passesFilters(name, true),
    )) {
      for await (const { name: coll, options } of client.db(db).listCollections({ type }, { nameOnly: false })) {
        const images = options?.['changeStreamPreAndPostImages'] as { readonly enabled?: boolean } | undefined;
        if (!coll.startsWith('system.') && this.has({ db, coll }))
          found.push({ db, coll, hasImages: images?.enabled === true });
      }
    }
    return found.sort((one, other) => (nameOf(one) < nameOf(other) ? -1 : 1));
  }

  /** A warning for each view or time series that the settings select, because it cannot be read. */
  async warnings(client: MongoClient): Promise<string[]> {
    const others = [...(await this.collections(client, 'view')), ...(await this.collections(client, 'timeseries'))];
    return others.map((ns) => `${nameOf(ns)} is a view or a time series, which has no change stream. It is not read.`);
  }

  /** Opens the change stream. The server applies the filters, so other changes are not transferred but still advance the resume token. */
  watch(client: MongoClient, start: ChangeStreamOptions, splitsLargeEvents = false): ChangeStream<Document, Change> {
    const config = this.#config;
    const wanted = Object.entries(operations).filter(([, op]) => !config['skipped.operations'].includes(op));
    const conditions = this.#filters.map(({ regex, ofDatabase, includes }) => ({
      $eq: [
        {
          $regexMatch: {
            input: ofDatabase ? '$ns.db' : { $concat: ['$ns.db', '.', '$ns.coll'] },
            regex: { $literal: regex },
          },
        },
        includes,
      ],
    }));
    const match = {
      operationType: { $in: [...wanted.map(([type]) => type), ...structuralChanges] },
      $expr: { $and: conditions },
    };
    // These bypass the filters. `invalidate` ends the stream, and `rename` may give any collection a captured name, as `$out` does.
    const unfilteredEvents = { operationType: { $in: ['invalidate', 'rename'] } };
    const pipeline = [
      { $match: { $or: [match, unfilteredEvents] } },
      changeProjection,
      ...(splitsLargeEvents ? [{ $changeStreamSplitLargeEvent: {} }] : []),
    ];
    const fullDocumentMode = config['capture.mode.full.update.type'] === 'lookup' ? 'updateLookup' : 'required';
    const options = {
      ...{ ...start, batchSize: config['max.batch.size'], maxAwaitTimeMS: changeWaitMs, fieldsAsRaw: rawFields },
      ...(config['capture.mode'].includes('update_full') && { fullDocument: fullDocumentMode }),
      ...(config['capture.mode'].includes('pre_image') && { fullDocumentBeforeChange: 'whenAvailable' }),
    };
    return this.#open(client, pipeline, options);
  }

  /** Opens an unfiltered stream of only the events' times, to detect a restored server. It needs the same privileges as `watch`. */
  watchTimes(
    client: MongoClient,
    startAtOperationTime: Timestamp,
  ): ChangeStream<Document, Pick<Change, 'clusterTime'>> {
    const options = { startAtOperationTime, batchSize: 1, maxAwaitTimeMS: changeWaitMs };
    return this.#open(client, [{ $project: { clusterTime: 1 } }], options);
  }

  #open<Event extends Document>(
    client: MongoClient,
    pipeline: Document[],
    options: ChangeStreamOptions,
  ): ChangeStream<Document, Event> {
    const { db, coll } = this.#target;
    if (db === '') return client.watch<Document, Event>(pipeline, options);
    return coll === ''
      ? client.db(db).watch<Document, Event>(pipeline, options)
      : client.db(db).collection(coll).watch<Document, Event>(pipeline, options);
  }

  #passesFilters(name: string, isDatabase: boolean): boolean {
    return this.#filters.every(
      ({ pattern, ofDatabase, includes }) => ofDatabase !== isDatabase || pattern.matcher(name).matches() === includes,
    );
  }
}
