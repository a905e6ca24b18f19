export type { KafkaListenerAddress, KafkaListenerParts } from './handlers/handler.ts';
export { handlersByKey, servedApis } from './handlers/table.ts';
export { KafkaListener } from './kafka-listener.ts';
export { fetchesWaitingPerConnectionMax, requestsInFlightPerConnectionMax } from './limits.ts';
export { FetchSessions } from './sessions/fetch-sessions.ts';
export { ShareSessions } from './sessions/share-sessions.ts';
