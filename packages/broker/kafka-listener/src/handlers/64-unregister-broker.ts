/** UnregisterBroker (64), version 0: removes a broker that will not return (KIP-500). */
import { unregisterBrokerApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const unregisterBrokerHandler: ApiHandler = defineHandler(unregisterBrokerApi, {
  versions: [0, 0],
  exclusive: true,
  async respond(call, { brokerId }) {
    const result = await call.listener.services.quorum.unregisterBroker(call.caller, brokerId);
    return { ...errorFields(result) };
  },
});
