/** The topic config with which an operator trusts the producers of a topic. */
import type { EnumSetting, ProtocolOutcome } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';

export const batchValidation: EnumSetting<'strict' | 'relaxed'> = {
  kind: 'enum',
  name: 'batch.validation',
  documentation:
    'How a leader validates a compressed batch whose timestamps were set by the producer. With "strict", it decompresses the batch, and rejects it if the records cannot be read. With "relaxed", it checks the CRC and the header. It then decompresses the batch only if the timestamps are missing or implausible, or if one of the topic\'s features needs the records.',
  default: 'strict',
  allowed: ['strict', 'relaxed'],
  applies: 'dynamic',
};

/** The broker config that is its default. */
export const batchValidationDefault = 'log.batch.validation';

/** The reason to reject either config while an older node, whose readers stop at an unreadable batch, could lead the topic. */
export function batchValidationProblem(
  image: MetadataImage,
  values: ReadonlyMap<string, string | null>,
): ProtocolOutcome | undefined {
  const isSet = values.has(batchValidation.name) || values.has(batchValidationDefault);
  return isSet ? levelProblem(image, 'trustedProducers') : undefined;
}
