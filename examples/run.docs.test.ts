/** Runs the examples without changes. */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { compiled } from '../packages/foundation/testing/test/support/compiled.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const runMsMax = 110_000;

/** Runs a program with one file. Returns its output. Rejects if it fails. */
function run(file: URL, args = [compiled(file)]): Promise<string> {
  const child = spawn(process.execPath, args, {
    cwd: root,
    timeout: runMsMax,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let printed = '';
  let complaints = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    printed += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    complaints += text;
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve(printed);
      else reject(new Error(`${file.pathname} ended with ${code}: ${complaints}${printed}`));
    });
  });
}

describe('an example', () => {
  it('imports no inner package, because users have only the package ottla', () => {
    const files = readdirSync(`${root}examples`, { recursive: true, encoding: 'utf8' }).filter(
      (name) => name.endsWith('.ts') && !name.includes('node_modules'),
    );

    expect(files).toContain('embedded.ts');
    expect(files.filter((name) => /from '@ottla\//.test(readFileSync(`${root}examples/${name}`, 'utf8')))).toEqual([]);
  });

  it('the shop passes its test, and has fewer than 400 lines with it', async () => {
    const texts = readdirSync(`${root}examples/shop`).map((name) =>
      readFileSync(`${root}examples/shop/${name}`, 'utf8'),
    );
    const test = new URL('shop/test.ts', import.meta.url);

    expect(texts.join('').split('\n').length).toBeLessThan(400);
    expect(await run(test, ['--import', 'tsx', fileURLToPath(test)])).toMatch(/pass 1\n[^]*fail 0\n/);
  });

  it.each([
    ['embedded.ts', /^stored at greetings\/\d+\/0\nread hello\n$/],
    [
      'coordination/worker-pool.ts',
      /leads with token \d+ and gave out a job: true[^]*\/jobs\/job-of-cleo is with cleo\n$/,
    ],
    ['testing/node-test.ts', /pass 1\n[^]*fail 0\n/],
    ['coordination/dynamic-configuration.ts', /\{ greeting: 'hello' \}\n\{ greeting: 'hello, world' \}\n$/],
    ['coordination/service-registry.ts', /10\.0\.0\.1:80[^]*the shop is at \[ '10\.0\.0\.2:80' \]\n$/],
  ])('%s runs as it stands', async (file, printed) => {
    expect(await run(new URL(file, import.meta.url))).toMatch(printed);
  });
});
