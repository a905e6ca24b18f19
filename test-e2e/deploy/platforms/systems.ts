/** The systems on which the suite `platforms` runs Node. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, root } from '../../support/processes.ts';
import type { Found } from '../../support/requirements.ts';
import { run } from '../install/tools.ts';

const nodeVersion = 26;

export interface System {
  /** With these flags, npm installs the native modules of the system. */
  readonly npmFlags: readonly string[];
  /** The command of Node. */
  readonly node: readonly string[];
}

/** Windows on x64, as far as Wine imitates it. */
export async function findWine(): Promise<Found<System>> {
  if (!['wine', 'ld'].every(hasProgram))
    return { missing: 'Windows needs the Debian packages wine, wine64 and binutils' };
  const node = await nodeFor('win-x64', 'node.exe');
  const prefix = join(root, '.cache', 'wine');
  const wine = [
    'env',
    `WINEPREFIX=${prefix}`,
    'WINEDEBUG=-all',
    'WINEDLLOVERRIDES=mscoree,mshtml=',
    'LC_ALL=C.UTF-8',
    'wine',
  ];
  // Wine 8 lacks this library, from which modules in Rust take their random numbers.
  const library = join(prefix, 'drive_c/windows/system32/bcryptprimitives.dll');
  if (!existsSync(library)) {
    mkdirSync(prefix, { recursive: true });
    await run(prefix, [...wine, 'winecfg', '-v', 'win10']);
    writeFileSync(
      join(prefix, 'random.def'),
      'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n',
    );
    await run(prefix, ['ld', '-m', 'i386pep', '--shared', '-e', '0', 'random.def', '-o', library]);
  }
  // Node under Wine cannot use the pipes of Linux.
  const throughFile = ['sh', '-c', '"$@" >output 2>&1 </dev/null; code=$?; cat output; exit $code', 'sh'];
  return { found: { npmFlags: ['--os=win32', '--cpu=x64'], node: [...throughFile, ...wine, node] } };
}

/** Linux on arm64 under qemu. Its start script is written to `project`. */
export async function findQemu(project: string): Promise<Found<System>> {
  const libraries = '/usr/aarch64-linux-gnu';
  if (!hasProgram('qemu-aarch64') || !existsSync(`${libraries}/lib/libstdc++.so.6`))
    return { missing: 'arm64 needs the Debian packages qemu-user, libstdc++6-arm64-cross and libatomic1-arm64-cross' };
  const node = await nodeFor('linux-arm64', 'node');
  // The kernel cannot start the program itself, so child processes need the script too.
  const script = join(project, 'node.sh');
  const preload = join(project, 'exec-path.cjs');
  writeFileSync(preload, `process.execPath = ${JSON.stringify(script)};`);
  // The default processor has pointer authentication, whose emulation is slow.
  const command = `qemu-aarch64 -cpu cortex-a72 -L ${libraries} '${node}' --require '${preload}'`;
  writeFileSync(script, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  return { found: { npmFlags: ['--cpu=arm64', '--libc=glibc'], node: [script] } };
}

/** The path of Node for another system, which is installed once. */
async function nodeFor(system: string, file: string): Promise<string> {
  const name = `node-${system}`;
  const folder = join(root, '.cache', `${name}-${nodeVersion}`);
  const node = join(folder, 'node_modules', name, 'bin', file);
  // Without `--force`, npm refuses a package for another system.
  const flags = ['--prefix', folder, '--no-save', '--force', '--ignore-scripts'];
  if (!existsSync(node)) await run(root, ['npm', 'install', ...flags, `${name}@${nodeVersion}`]);
  return node;
}
