/** The least that a TLS server in Node can do for a producer: it finds the end of each request, and sends a prepared response. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { FrameMeter } from '../lib/frame-meter.ts';
import { produceResponseFrame } from '../lib/produce-frames.ts';
import { serve } from '../lib/serve.ts';

/** Starts the server, and returns its port. */
export interface TlsFloorCall {
  /** A PEM file with the certificate and its key. */
  readonly keystore: string;
}

serve(async ({ keystore }: TlsFloorCall): Promise<number> => {
  const pem = readFileSync(keystore);
  const response = produceResponseFrame('floor');
  const server = createServer({ key: pem, cert: pem, noDelay: true }, (socket) => {
    const meter = new FrameMeter(0, () => socket.write(response));
    socket.on('data', (bytes: Buffer) => meter.push(bytes));
    // The generator exits without closing its connections.
    socket.on('error', () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
});
