/**
 * A client without an SDK: Python with only the proto files. grpc_tools generates the stubs in a temporary directory.
 * One program publishes and subscribes over the gRPC listener, another one uses the coordination API, and the example of the guide runs with
 * the commands that it shows.
 */
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, runToEnd } from '../lib/processes.ts';
import { findPython } from '../lib/requirements.ts';
import { tooSlow } from '../lib/verdict.ts';

const protoFiles = ['common', 'messages', 'admin', 'cluster', 'log', 'coordination'].map(
  (name) => `ottla/v1/${name}.proto`,
);

const programs = ['test-e2e/clients/python/grpc_program.py', 'test-e2e/clients/python/coordination_program.py'];
const example = 'examples/grpc/client.py';
const firstRecordMsMax = 2_000;

/** Runs it with a node. Returns the problems. */
export async function runPythonGrpc(grpc: string): Promise<string[]> {
  const python = await findPython();
  if ('missing' in python) {
    console.log(`SKIPPED python-grpc: ${python.missing}`);
    return [];
  }
  const stubs = mkdtempSync(join(tmpdir(), 'ottla-stubs-'));
  try {
    const made = await runToEnd([
      python.found,
      '-m',
      'grpc_tools.protoc',
      `-I${root}proto`,
      `--python_out=${stubs}`,
      `--grpc_python_out=${stubs}`,
      ...protoFiles,
    ]);
    if (made.code !== 0) return [`grpc_tools could not make stubs from the proto files: ${made.stderr}`];
    const problems: string[] = [];
    for (const program of programs) {
      const done = await runToEnd([python.found, `${root}${program}`, grpc], {
        env: { PYTHONPATH: stubs },
        timeoutMs: 120_000,
      });
      process.stdout.write(done.stdout);
      const [sentence = '', ms = 0] = /first record of a new topic: (\d+) ms/.exec(done.stdout) ?? [];
      if (Number(ms) > firstRecordMsMax) problems.push(...tooSlow(sentence));
      if (done.code !== 0) problems.push(`${program} ended with ${done.code}: ${done.stderr.trim().slice(-1_500)}`);
    }
    return [...problems, ...(await exampleProblems(python.found, grpc))];
  } finally {
    rmSync(stubs, { recursive: true });
  }
}

/** Runs the commands in the text of the example, as in a new clone. The packages are already installed. */
async function exampleProblems(python: string, grpc: string): Promise<string[]> {
  const [, text = ''] = readFileSync(`${root}${example}`, 'utf8').split('"""');
  const commands = text
    .split('\n')
    .filter((line) => line.startsWith('    ') && !line.includes('pip install'))
    .join('\n')
    .replace(/\bpython(?= )/g, python)
    .replace('127.0.0.1:9093', grpc);
  const clone = mkdtempSync(join(tmpdir(), 'ottla-example-'));
  try {
    for (const folder of ['proto', 'examples']) symlinkSync(`${root}${folder}`, join(clone, folder));
    const { code, stdout, stderr } = await runToEnd(['sh', '-ec', commands], { cwd: clone, timeoutMs: 120_000 });
    process.stdout.write(stdout);
    return code === 0 ? [] : [`the commands in ${example} ended with ${code}: ${stderr.trim().slice(-1_500)}`];
  } finally {
    rmSync(clone, { recursive: true });
  }
}
