/**
 * The floor of a produce to many partitions: a server that checks each CRC, assigns offsets, and stores the batches with
 * `PartitionFiles`. It understands only the requests of `produceFrame`.
 */
import net from 'node:net';
import { nodeCrc32c } from '@ottla/platform-node';
import { BatchField } from '@ottla/record-batch';
import { benchClientId } from '../lib/kafka-connection.ts';
import { serve } from '../lib/serve.ts';
import { PartitionFiles } from './partition-files.ts';

/** The call resolves with the port. */
export interface FloorOrder {
  readonly folder: string;
  readonly isSynced: boolean;
}

/** The position of the list of topics: behind size, header, transactional id, acks and timeout. */
const topicsAt = 14 + benchClientId.length + 8;
const partitionResponseBytes = 36;
const frameBytesMax = 2 * 1024 * 1024;
const endOffsets: number[] = [];
let files: PartitionFiles;
let responses = new Map<net.Socket, Buffer[]>();
let isCommitting = false;

serve(async ({ folder, isSynced }: FloorOrder): Promise<number> => {
  files = new PartitionFiles(folder, isSynced);
  const server = net.createServer({ noDelay: true, pauseOnConnect: true }, accept);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as net.AddressInfo).port;
});

/** Each read ends with the size field of the next frame, so all frames arrive in the same memory. */
function accept(accepted: net.Socket): void {
  const memory = Buffer.alloc(frameBytesMax);
  let filled = 0;
  const frameEnd = (): number => 4 + memory.readInt32BE(0);
  const onread = {
    buffer: (): Buffer => memory.subarray(filled, filled < 4 ? 4 : frameEnd() + 4),
    callback: (count: number): boolean => {
      filled += count;
      if (filled < 4 || filled < frameEnd()) return true;
      respondLater(socket, produce(memory));
      filled = memory.copy(memory, 0, frameEnd(), filled);
      return true;
    },
  };
  // Node offers `onread` only for new sockets, see `adopted-socket.ts` of the platform.
  const inside = accepted as unknown as { _handle: unknown };
  const options = { handle: inside._handle, onread, readable: true, writable: true };
  inside._handle = null;
  const socket: net.Socket = new net.Socket(options);
  socket.on('error', () => socket.destroy()).resume();
}

function produce(frame: Buffer): Buffer {
  const countAt = topicsAt + 6 + frame.readInt16BE(topicsAt + 4);
  const count = frame.readInt32BE(countAt);
  let from = countAt + 4;
  let to = 8 + from - topicsAt;
  const response = Buffer.allocUnsafe(to + count * partitionResponseBytes + 4).fill(0);
  response.writeInt32BE(response.length - 4);
  response.writeInt32BE(frame.readInt32BE(8), 4);
  frame.copy(response, 8, topicsAt, from);
  for (let index = 0; index < count; index += 1) {
    const partition = frame.readInt32BE(from);
    const batch = frame.subarray(from + 8, from + 8 + frame.readInt32BE(from + 4));
    if (nodeCrc32c(batch.subarray(BatchField.attributes)) !== batch.readUInt32BE(BatchField.crc))
      throw new Error('a batch has a wrong CRC');
    const baseOffset = endOffsets[partition] ?? 0;
    endOffsets[partition] = baseOffset + batch.readInt32BE(BatchField.lastOffsetDelta) + 1;
    batch.writeUInt32BE(baseOffset, 4);
    files.add(partition, batch);
    response.writeInt32BE(partition, to);
    response.writeUInt32BE(baseOffset, to + 10);
    from += 8 + batch.length;
    to += partitionResponseBytes;
  }
  return response;
}

function respondLater(socket: net.Socket, response: Buffer): void {
  responses.set(socket, [...(responses.get(socket) ?? []), response]);
  if (!isCommitting) setImmediate(() => void commitAll());
  isCommitting = true;
}

async function commitAll(): Promise<void> {
  while (responses.size > 0) {
    await files.room();
    const committed = responses;
    responses = new Map();
    await files.commit();
    for (const [socket, frames] of committed) socket.write(Buffer.concat(frames));
  }
  isCommitting = false;
}
