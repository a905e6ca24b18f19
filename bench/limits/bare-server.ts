/**
 * A synced produce in plain Node, without pooled memory. It overwrites a part of one file with all batches that have arrived meanwhile, and
 * answers when that write is durable. It has no checksum, no log and no file for each partition. Other requests go to a broker.
 */
import { constants, fsyncSync, openSync, writeFileSync, writev } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import {
  ApiKey,
  decodeProduceRequest,
  encodeProduceResponse,
  FrameSplitter,
  type OpenedRequest,
  openRequest,
  startResponse,
} from '@ottla/kafka-protocol';
import { serve } from '../lib/serve.ts';

/** The first order resolves with the port. The second names a broker that advertises that port. */
export type BareOrder = { readonly folder: string } | { readonly brokerPort: number };

const fileBytes = 64 * 1024 * 1024;
const blockBytes = 4096;
let brokerPort = 0;
let file = -1;
let position = 0;
let batches: Uint8Array[] = [];
let answers = new Map<net.Socket, Uint8Array[]>();
let isWriting = false;

serve(async (order: BareOrder): Promise<number> => {
  if ('brokerPort' in order) {
    ({ brokerPort } = order);
    return brokerPort;
  }
  const path = join(order.folder, 'overwritten');
  writeFileSync(path, Buffer.alloc(fileBytes, 1));
  file = openSync(path, constants.O_RDWR | constants.O_DSYNC);
  fsyncSync(file);
  const server = net.createServer({ noDelay: true }, accept);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as net.AddressInfo).port;
});

function accept(socket: net.Socket): void {
  const splitter = new FrameSplitter();
  const broker = net.connect(brokerPort, '127.0.0.1');
  broker.on('error', () => socket.destroy()).pipe(socket);
  socket.on('error', () => socket.destroy()).on('close', () => broker.destroy());
  socket.on('data', (chunk: Buffer) => {
    for (const frame of splitter.push(chunk)) {
      const request = openRequest(frame);
      if (request.header.requestApiKey === ApiKey.Produce) produce(socket, request);
      else broker.write(withSize(frame));
    }
  });
}

function withSize(frame: Uint8Array): Buffer {
  const whole = Buffer.concat([Buffer.alloc(4), frame]);
  whole.writeInt32BE(frame.length);
  return whole;
}

function produce(socket: net.Socket, { header, body }: OpenedRequest): void {
  const { requestApiKey: key, requestApiVersion: version, correlationId } = header;
  const responses = decodeProduceRequest(body, version).topicData.map(({ name, topicId, partitionData }) => ({
    ...(version >= 13 ? { topicId } : { name }),
    partitionResponses: partitionData.map(({ index, records }) => {
      if (records !== null) batches.push(records);
      return { index, errorCode: 0, baseOffset: 0 };
    }),
  }));
  const writer = startResponse({ key, version, correlationId });
  encodeProduceResponse(writer, { responses }, version);
  if (answers.size === 0) setImmediate(write);
  answers.set(socket, [...(answers.get(socket) ?? []), ...writer.finishFrame()]);
}

function write(): void {
  if (isWriting || answers.size === 0) return;
  const [written, answered] = [batches, answers];
  [batches, answers, isWriting] = [[], new Map<net.Socket, Uint8Array[]>(), true];
  const bytes = written.reduce((sum, batch) => sum + batch.length, 0);
  if (position + bytes > fileBytes) position = 0;
  writev(file, written, position, (error, count) => {
    if (error !== null || count !== bytes) throw error ?? new Error(`${count} of ${bytes} bytes were written`);
    for (const [socket, frames] of answered) socket.write(Buffer.concat(frames));
    isWriting = false;
    write();
  });
  position += Math.ceil(bytes / blockBytes) * blockBytes;
}
