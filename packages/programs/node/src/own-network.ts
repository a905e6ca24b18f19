/** The network of the clients from `node.connect()`. Their channels to other nodes of the cluster stay as they are. */
import type { RpcChannelOptions, RpcNetwork } from '@ottla/base';
import type { HoldingsFile } from './holdings/holdings-file.ts';
import { watchHoldings } from './holdings/watch-holdings.ts';
import type { AssembledNode } from './node/assemble.ts';
import { advertisedOf } from './node/client-listeners.ts';
import { interBrokerListener } from './settings/client-listeners.ts';
import type { NodeSettings } from './settings/node-settings.ts';

export function ownNetwork(
  node: AssembledNode,
  settings: NodeSettings,
  holdings: HoldingsFile | undefined,
): (rpc: RpcNetwork) => RpcNetwork {
  const listener = interBrokerListener(settings.listeners.grpc);
  const addresses = [{ host: listener.host, port: node.grpc.port }, advertisedOf({ listener, address: node.grpc })];
  const isOwn = ({ host, port }: RpcChannelOptions): boolean =>
    addresses.some((address) => address.host === host && address.port === port);
  return (rpc) => {
    holdings?.open();
    return {
      listen: (options, registrations) => rpc.listen(options, registrations),
      channel: (options) => {
        const channel = rpc.channel(options);
        return holdings !== undefined && isOwn(options) ? watchHoldings(channel, holdings) : channel;
      },
    };
  };
}
