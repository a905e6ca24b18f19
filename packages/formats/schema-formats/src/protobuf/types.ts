/** A parsed Protobuf schema. */
import type { DescFile, DescMessage, FileRegistry } from '@bufbuild/protobuf';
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

/** The name of a message without its package. */
export function localNameOf({ typeName, file }: DescMessage): string {
  return file.proto.package === '' ? typeName : typeName.slice(file.proto.package.length + 1);
}
