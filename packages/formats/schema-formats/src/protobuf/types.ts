/** A parsed Protobuf schema. */
import type { DescFile, FileRegistry } from '@bufbuild/protobuf';
import type { SchemaBase } from '../schema.ts';

export interface ProtobufSchema extends SchemaBase<ProtobufSchema> {
  readonly type: 'PROTOBUF';
  /** `file.proto` is the descriptor. */
  readonly file: DescFile;
  /** The file and all that it imports. */
  readonly registry: FileRegistry;
  /** Whether a declared map entry precedes a nested message, whose index is then another one than in the form with `map<>`. */
  readonly countsMapEntries: boolean;
}
