/** The interface between the sink and the formats of its objects. */
import type { Schema, SinkRecord } from '@ottla/connect';

export interface Format {
  readonly extension: string;
  readonly contentType: string;
  /** Called before the other methods get the schema. It returns a promise only at first. */
  prepare?(schema: Schema): Promise<void> | undefined;
  /** Records of one object have the same shape. Throws a `ConnectConfigError` if the format cannot hold the schema. */
  shapeOf(schema: Schema | undefined): string;
  /** The record as it waits in memory, with its size there. Throws if the value does not fit its schema. */
  rowOf(record: SinkRecord): { readonly row: unknown; readonly bytes: number };
  encode(rows: readonly unknown[], schema: Schema | undefined): Promise<Uint8Array>;
}
