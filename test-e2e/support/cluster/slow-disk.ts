/** Slow disks of real nodes: a library (`slow-disk.c`) delays their syncs on demand. Only on Linux, with a C compiler. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

export class SlowDisks {
  readonly #folder: string;
  readonly #library: string;

  private constructor(folder: string, library: string) {
    this.#folder = folder;
    this.#library = library;
  }

  /** Compiles the library in this folder, or returns the reason why that is impossible. */
  static async in(folder: string): Promise<Found<SlowDisks>> {
    const library = join(folder, 'slow-disk.so');
    if (process.platform !== 'linux' || !hasProgram('cc'))
      return { missing: 'slow disks: they need Linux and a C compiler (cc)' };
    const source = `${root}test-e2e/support/cluster/slow-disk.c`;
    const flags = ['-std=c23', '-shared', '-fPIC', '-O2'];
    const { code, stderr } = await runToEnd(['cc', ...flags, '-o', library, source, '-ldl']);
    return code === 0 ? { found: new SlowDisks(folder, library) } : { missing: `slow disks: ${stderr}` };
  }

  /** The environment in which a node must be started. */
  readonly envOf = (id: number): Readonly<Record<string, string>> => ({
    LD_PRELOAD: this.#library,
    SLOW_DISK_FILE: this.#switchOf(id),
  });

  /** From now on, each sync of this node takes so much longer. */
  slow(id: number, syncMs: number): void {
    writeFileSync(this.#switchOf(id), String(syncMs));
  }

  heal(id: number): void {
    rmSync(this.#switchOf(id), { force: true });
  }

  #switchOf(id: number): string {
    return join(this.#folder, `slow-disk-${id}`);
  }
}
