/**
 * Kafka Streams trusts the changelog offset in its checkpoint file, which has neither a leader epoch nor a topic id. If the changelog has
 * gone back, the local store keeps updates that are then applied a second time. No response of a broker tells the client so.
 */
export const kafkaStreamsAdvice =
  'Kafka Streams applications: delete the state.dir of every instance before it starts, or it may count records twice';
