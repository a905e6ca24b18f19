/** The topic that a consumer, a stream application or a connector creates for its dead letters. */
import { deadLetterBytesMax } from './limits.ts';

/** A letter is larger than its record. It does not expire, because the group has committed past that record. */
export const deadLetterTopicConfigs: Readonly<Record<string, string>> = {
  'max.message.bytes': String(deadLetterBytesMax),
  'retention.ms': '-1',
  'retention.bytes': '-1',
};
