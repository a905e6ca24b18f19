export type { KafkaListenerAddress, KafkaListenerParts } from './handlers/handler.ts';
export { servedApis } from './handlers/table.ts';
export { KafkaListener } from './kafka-listener.ts';
export { FetchSessions } from './sessions/fetch-sessions.ts';
export { ShareSessions } from './sessions/share-sessions.ts';
