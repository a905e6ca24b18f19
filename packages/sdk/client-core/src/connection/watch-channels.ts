/**
 * Spreads the watches to one address over several channels. A call beyond the streams of a connection waits until another one ends, and a
 * watch never ends. So the 201st watch of a connection would hear nothing, and neither would any later request.
 */
import { watchesOnFirstChannelMax, watchesPerChannelMax } from '../limits.ts';
import type { PartChannel } from '../parts/shared-resources.ts';
import { openObserved } from './open-observed.ts';

interface WatchChannel {
  readonly channel: PartChannel;
  /** The number of watches that it can still take. */
  room: number;
}

/** All other calls use the first channel. An additional one closes with its last watch. */
export function withWatchChannels(watchPath: string, newChannel: () => PartChannel): PartChannel {
  const first: WatchChannel = { channel: newChannel(), room: watchesOnFirstChannelMax };
  const all = new Set([first]);
  let isClosed = false;
  const withRoom = (): WatchChannel => {
    for (const one of all) if (one.room > 0) return one;
    const added = { channel: newChannel(), room: watchesPerChannelMax };
    all.add(added);
    return added;
  };
  return {
    unary: (method, request, options) => first.channel.unary(method, request, options),
    open: (method, handler, options) => {
      if (method.path !== watchPath || isClosed) return first.channel.open(method, handler, options);
      const chosen = withRoom();
      const stream = openObserved(chosen.channel, { method, handler, options }, () => {
        chosen.room += 1;
        if (chosen.room === watchesPerChannelMax && chosen !== first && all.delete(chosen)) chosen.channel.close();
      });
      chosen.room -= 1;
      return stream;
    },
    retire: () => {
      for (const { channel } of all) channel.retire?.();
    },
    close: () => {
      isClosed = true;
      for (const { channel } of all) channel.close();
      all.clear();
    },
  };
}
