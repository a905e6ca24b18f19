/** Makes Debezium's change events from documents and from the events of a change stream. */
import { ottlaVersion, setNewest } from '@ottla/base';
import type { ConnectRecord, Field, Schema } from '@ottla/connect';
import type { Binary, Timestamp } from 'mongodb';
import type { BsonText } from './bson-text.ts';
import { cachedCollectionsMax } from './limits.ts';
import type { SourceConfig } from './settings.ts';

export interface Namespace {
  readonly db: string;
  readonly coll: string;
}

/** The driver leaves only the items of arrays as bytes, so the pipeline puts each document into one. */
type Raw = readonly [Uint8Array | null];

export interface Change {
  readonly _id: { readonly _data: string };
  readonly operationType: string;
  readonly ns: Namespace;
  /** The new name of a renamed collection. */
  readonly to?: Namespace;
  /** Set on the parts of an event above 16 MB. */
  readonly splitEvent?: { readonly fragment: number; readonly of: number };
  readonly clusterTime: Timestamp;
  readonly wallTime?: Date;
  readonly lsid?: { readonly id: Binary; readonly uid: Binary };
  readonly txnNumber?: number;
  readonly key: Raw;
  readonly after: Raw;
  readonly before: Raw;
  readonly updated: Raw;
  readonly removed?: readonly string[];
  readonly truncated?: readonly { readonly field: string; readonly newSize: number }[];
}

/** The stage that makes a `Change`. */
export const changeProjection: object = {
  $project: {
    ...{ operationType: 1, ns: 1, to: 1, clusterTime: 1, wallTime: 1, lsid: 1, txnNumber: 1 },
    ...{ key: ['$documentKey'], after: ['$fullDocument'], before: ['$fullDocumentBeforeChange'] },
    updated: ['$updateDescription.updatedFields'],
    ...{ removed: '$updateDescription.removedFields', truncated: '$updateDescription.truncatedArrays' },
  },
};

export const rawFields: Readonly<Record<string, boolean>> = { key: true, after: true, before: true, updated: true };

export const operations: Readonly<Record<string, 'c' | 'u' | 'd'>> = {
  insert: 'c',
  update: 'u',
  replace: 'u',
  delete: 'd',
};

const fieldsOf = (schemas: Readonly<Record<string, Schema>>): Field[] =>
  Object.entries(schemas).map(([name, schema]) => ({ name, schema }));
const struct = (name: string, schemas: Readonly<Record<string, Schema>>): Schema => ({
  type: 'struct',
  name,
  version: 1,
  fields: fieldsOf(schemas),
});
const optional = (schema: Schema): Schema => ({ ...schema, optional: true });

const string: Schema = { type: 'string' };
const int32: Schema = { type: 'int32' };
const int64: Schema = { type: 'int64' };
const json = optional({ ...string, name: 'io.debezium.data.Json', version: 1 });
const stream = 'io.debezium.connector.mongodb.changestream';

const envelopeFields = fieldsOf({
  before: json,
  after: json,
  updateDescription: optional(
    struct(`${stream}.updatedescription`, {
      removedFields: optional({ type: 'array', items: string }),
      updatedFields: json,
      truncatedArrays: optional({
        type: 'array',
        items: struct(`${stream}.truncatedarray`, { field: string, size: int32 }),
      }),
    }),
  ),
  source: struct('io.debezium.connector.mongo.Source', {
    ...{ version: string, connector: string, name: string, ts_ms: int64 },
    snapshot: optional({
      ...{ ...string, name: 'io.debezium.data.Enum', version: 1, default: 'false' },
      parameters: { allowed: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental' },
    }),
    ...{ db: string, sequence: optional(string), ts_us: optional(int64), ts_ns: optional(int64) },
    ...{
      collection: string,
      ord: int32,
      lsid: optional(string),
      txnNumber: optional(int64),
      wallTime: optional(int64),
    },
  }),
  op: optional(string),
  ts_ms: optional(int64),
  transaction: optional(struct('event.block', { id: string, total_order: int64, data_collection_order: int64 })),
});

interface Target {
  readonly topic: string;
  readonly keySchema: Schema;
  readonly valueSchema: Schema;
}

/** The topics of collections. Characters that a topic cannot have become `_`, so two collections may get the same one. */
export class Topics {
  readonly #prefix: string;
  readonly #clashed: (message: string) => unknown;
  readonly #owners = new Map<string, string>();

  constructor(config: SourceConfig, clashed: (message: string) => unknown) {
    this.#prefix = config['topic.prefix'];
    this.#clashed = clashed;
  }

  claim({ db, coll }: Namespace): string {
    const name = `${db}.${coll}`;
    const topic = `${this.#prefix}.${name}`.replace(/[^\w.-]/g, '_');
    const owner = this.#owners.get(topic) ?? name;
    setNewest(this.#owners, topic, owner, cachedCollectionsMax);
    if (owner !== name)
      this.#clashed(
        `${owner} and ${name} have the same topic, ${topic}. Read one with another connector and topic.prefix.`,
      );
    return topic;
  }
}

export class Events {
  readonly #config: SourceConfig;
  readonly #text: BsonText;
  readonly #topics: Topics;
  readonly #targets = new Map<string, Target>();

  constructor(config: SourceConfig, text: BsonText, topics: Topics) {
    this.#topics = topics;
    this.#config = config;
    this.#text = text;
  }

  ofDocuments(ns: Namespace, documents: readonly Uint8Array[], nowMs: number): ConnectRecord[] {
    const { topic, keySchema, valueSchema } = this.#targetOf(ns);
    const source = this.#sourceOf(ns, nowMs, undefined);
    return documents.map((bytes) => {
      const after = this.#text.document(bytes);
      const value = { before: null, after, updateDescription: null, source, op: 'r', ts_ms: nowMs, transaction: null };
      return { topic, keySchema, key: { id: this.#text.id(bytes, 'relaxed') }, valueSchema, value };
    });
  }

  /** Nothing for an event that changes no document. */
  ofChange(change: Change, nowMs: number): ConnectRecord[] {
    const { ns, removed = [], truncated = [] } = change;
    const [op, [id]] = [operations[change.operationType], change.key];
    if (op === undefined || id === null) return [];
    const { topic, keySchema, valueSchema } = this.#targetOf(ns);
    const [before, after, updatedFields] = [change.before, change.after, change.updated].map(
      ([bytes]) => bytes && this.#text.document(bytes),
    );
    const updateDescription = updatedFields && {
      removedFields: removed.length > 0 ? removed : null,
      updatedFields,
      truncatedArrays: truncated.length > 0 ? truncated.map(({ field, newSize }) => ({ field, size: newSize })) : null,
    };
    const source = this.#sourceOf(ns, change.clusterTime.t * 1_000, change);
    const value = { before, after, updateDescription, source, op, ts_ms: nowMs, transaction: null };
    const record = { topic, keySchema, key: { id: this.#text.id(id, 'relaxed') }, valueSchema, value };
    return op === 'd' && this.#config['tombstones.on.delete']
      ? [record, { ...record, valueSchema: undefined, value: null }]
      : [record];
  }

  #sourceOf({ db, coll }: Namespace, timeMs: number, change: Change | undefined): object {
    const binary = (data: Binary): string =>
      `{"$binary": {"base64": "${data.toString('base64')}", "subType": "0${data.sub_type}"}}`;
    return {
      version: ottlaVersion,
      connector: 'mongodb',
      name: this.#config['topic.prefix'],
      ts_ms: timeMs,
      snapshot: String(change === undefined),
      db,
      sequence: null,
      ts_us: timeMs * 1_000,
      ts_ns: BigInt(timeMs) * 1_000_000n,
      collection: coll,
      ord: change?.clusterTime.i ?? -1,
      lsid: change?.lsid ? `{"id": ${binary(change.lsid.id)}, "uid": ${binary(change.lsid.uid)}}` : null,
      txnNumber: change?.txnNumber ?? null,
      wallTime: change?.wallTime?.getTime() ?? null,
    };
  }

  #targetOf({ db, coll }: Namespace): Target {
    const known = this.#targets.get(`${db}.${coll}`);
    if (known !== undefined) return known;
    const topic = this.#topics.claim({ db, coll });
    const target: Target = {
      topic,
      keySchema: { type: 'struct', name: `${topic}.Key`, fields: fieldsOf({ id: string }) },
      valueSchema: { type: 'struct', name: `${topic}.Envelope`, fields: envelopeFields },
    };
    if (this.#targets.size >= cachedCollectionsMax) this.#targets.clear();
    this.#targets.set(`${db}.${coll}`, target);
    return target;
  }
}
