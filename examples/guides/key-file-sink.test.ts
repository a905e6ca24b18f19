import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sinkContract } from 'ottla/connect';
import { test } from 'vitest';
import { keyFileSink } from './key-file-sink.ts';

const cases = sinkContract(keyFileSink, () => {
  const directory = mkdtempSync(join(tmpdir(), 'key-files-'));
  return {
    config: { directory },
    directories: [directory],
    recordOf: (id) => ({ topic: 'pages', key: `page ${id}`, value: String(id) }),
    stored: () => readdirSync(directory).map((name) => Number(readFileSync(join(directory, name), 'utf8'))),
    tearDown: () => rmSync(directory, { recursive: true }),
  };
});

for (const { name, run } of cases) test(name, run);
