import { mkdir, open, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DataError, defineSink } from 'ottla/connect';

export const keyFileSink = defineSink({
  name: 'key-file-sink',
  doc: 'Keeps the latest value of each key in a file.',
  settings: { directory: { type: 'path', required: true, doc: 'Where the files are.' } },
  async start({ directory }, context) {
    await mkdir(directory, { recursive: true });
    const draft = join(directory, `draft-${context.task}`);
    return {
      async put(records) {
        for (const record of records) {
          const { key, value } = record;
          const name = typeof key === 'string' ? `${encodeURIComponent(key)}.txt` : '';
          if (name === '' || name.length > 255) {
            await context.reject(record, new DataError('The key must be a short text.'));
          } else if (value === null) {
            await rm(join(directory, name), { force: true });
          } else if (typeof value === 'string') {
            // A reader sees the old file or the new one, and never a part of it.
            await writeFile(draft, value, { flush: true });
            await rename(draft, join(directory, name));
          } else {
            await context.reject(record, new DataError('The value must be text. Set value.converter to string.'));
          }
        }
      },
      async flush() {
        // New and deleted names survive a power loss only after a sync of their directory.
        const handle = await open(directory);
        await handle.sync().finally(() => handle.close());
      },
    };
  },
});

export const plugins = [keyFileSink];
