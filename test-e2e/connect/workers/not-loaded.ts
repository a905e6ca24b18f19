/** A node pays nothing for Connect. The bundler names the source of each module in a comment. */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { program, startNodeProcess } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { type Environment, linesOf } from './common.ts';

const ownModule = /^\/\/ packages\/(connect\/|sdk\/connect\/|programs\/cli\/\w+\/commands\/connect).*/gm;
const library = /node_modules\/(pg|mysql2|@vlasky|mongodb|@aws-sdk|csv-|hyparquet).*/g;

export async function nodeLoadsNoConnect({ folder }: Environment): Promise<void> {
  const flagsFor = (name: string): string[] => {
    const hooks = `import { appendFileSync } from 'node:fs';
      export const load = (url, context, next) =>
        (appendFileSync(${JSON.stringify(join(folder, name))}, url + '\\n'), next(url, context));`;
    writeFileSync(join(folder, `${name}.mjs`), hooks);
    return ['--experimental-loader', join(folder, `${name}.mjs`)];
  };
  const loaded = (name: string, pattern: RegExp): string[] =>
    linesOf(join(folder, name))
      .filter((url) => url.startsWith('file:'))
      .flatMap((url) => url.match(library) ?? readFileSync(fileURLToPath(url), 'utf8').match(pattern) ?? []);

  const node = await startNodeProcess({ dataDir: join(folder, 'data'), nodeFlags: flagsFor('start') });
  const { status } = await fetch(`http://127.0.0.1:${node.ports.http}/api/v1/topics`).finally(() => node.stop());
  await runToEnd([process.execPath, ...flagsFor('check'), program, 'connect', 'check', join(folder, 'absent.yaml')]);

  strictEqual(status, 200);
  deepStrictEqual(loaded('start', ownModule), []);
  ok(loaded('start', /^\/\/ packages\/broker\//gm).length > 0, 'the test sees the modules of the node');
  ok(loaded('check', ownModule).length > 0, 'the test sees the modules of Connect');
}
