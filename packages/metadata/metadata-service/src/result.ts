import type { MetadataReply, SubmitResult } from '@ottla/metadata-core';

/** The result of a command. */
/** The outcome of a command, on the leader and on the node that has forwarded it. */
export type Result = SubmitResult<MetadataReply>;
