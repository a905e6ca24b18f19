/** A parsed JSON Schema. */
import type { Json } from '../json-text.ts';
import type { SchemaBase } from '../schema.ts';

export type JsonDraft = '4' | '6' | '7' | '2019-09' | '2020-12';

export interface JsonSchema extends SchemaBase<JsonSchema> {
  readonly type: 'JSON';
  /** From `$schema`. The default is 7. */
  readonly draft: JsonDraft;
  readonly document: Json;
  /** The referenced documents by their names. */
  readonly references: ReadonlyMap<string, Json>;
}
