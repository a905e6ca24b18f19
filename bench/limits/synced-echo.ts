/** The floor of a single send: each message overwrites a part of a file, synced and in the thread pool, and gets one byte back. */
import fs from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { serve } from '../lib/serve.ts';

const fileBytes = 1024 * 1024;

serve(async ({ folder }: { readonly folder: string }): Promise<number> => {
  const { O_CREAT, O_DSYNC, O_RDWR } = fs.constants;
  const file = fs.openSync(join(folder, 'overwritten'), O_CREAT | O_DSYNC | O_RDWR);
  fs.writeSync(file, Buffer.alloc(fileBytes));
  let position = 0;
  const server = net.createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (message: Buffer) => {
      if (position + message.length > fileBytes) position = 0;
      fs.write(file, message, 0, message.length, position, (error) => {
        if (error !== null) throw error;
        socket.write('.');
      });
      position += message.length;
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as net.AddressInfo).port;
});
