/**
 * Finds crash loops. A worker that runs out of memory cannot report that, and its claims end with its session. So each task has a
 * lasting key from its start to its orderly stop. A start that finds the key of another process counts a crash.
 */
import { createPluginContext } from '@ottla/connect';
import { crashLoopCrashesMin, crashMemoryMs, healthyAfterMs, lastWriteMsMax } from '../limits.ts';
import { processId } from '../main.ts';
import type { TaskStatus } from '../tasks/supervisor.ts';
import { unlessAborted } from '../tasks/task-run.ts';
import type { Start, Store } from './store.ts';

interface CrashParts {
  readonly store: Store;
  readonly name: string;
  readonly task: number;
  readonly changed: () => void;
}

export class Crashes {
  readonly #parts: CrashParts;
  readonly #path: string;
  /** The number of crashes in a row. Undefined until the key is written. */
  #crashes: number | undefined;
  #hasSurvived = false;

  constructor(parts: CrashParts) {
    this.#parts = parts;
    this.#path = parts.store.pathOf('starts', parts.name, parts.task);
  }

  /** Writes the key and counts a crash, once. Call it before each attempt of the task. `signal` aborts when the task is stopped. */
  async begin(signal: AbortSignal): Promise<void> {
    if (this.#crashes !== undefined) return;
    const { store, name, task, changed } = this.#parts;
    const counted = (last: Start | undefined): Start =>
      last?.processId === processId ? last : { processId, crashes: last === undefined ? 0 : last.crashes + 1 };
    this.#crashes = (await store.update('starts', name, counted, task)).crashes;
    if (signal.aborted) return this.end();
    changed();
    if (this.#crashes > 0) void this.#resetWhileHealthy(signal);
  }

  /** Deletes the key after an orderly stop. */
  async end(): Promise<void> {
    await unlessAborted(this.#replaceOwn(undefined), AbortSignal.timeout(lastWriteMsMax));
  }

  /** Adds repeated crashes to the status. A single one is an ordinary failover, and is not shown. */
  appliedTo(status: TaskStatus): TaskStatus {
    const crashes = this.#crashes ?? 0;
    if (crashes < 2) return status;
    const message = `The worker of this task has ended abruptly ${crashes} times in a row. If it ran out of memory, give it more, or lower --memory-budget. Any task of that worker may be the cause; pause connectors to find it.`;
    if (crashes >= crashLoopCrashesMin && !this.#hasSurvived && status.state !== 'FAILED')
      return { ...status, state: 'FAILED', trace: message };
    return { ...status, warnings: [message, ...(status.warnings ?? [])] };
  }

  async #resetWhileHealthy(signal: AbortSignal): Promise<void> {
    const context = createPluginContext({ signal });
    await context.sleep(healthyAfterMs);
    this.#hasSurvived = true;
    this.#parts.changed();
    await context.sleep(crashMemoryMs - healthyAfterMs);
    if (signal.aborted) return;
    this.#crashes = 0;
    this.#parts.changed();
    await this.#replaceOwn({ processId, crashes: 0 });
  }

  /** Replaces or deletes the key only if this process wrote it, because the task may have moved to another worker. */
  async #replaceOwn(start: Start | undefined): Promise<void> {
    const { store } = this.#parts;
    const path = this.#path;
    try {
      const key = await store.coordination.get(path);
      if (key === undefined || store.entries('starts', [key])[0]?.value.processId !== processId) return;
      await store.coordination.transaction({
        conditions: [{ kind: 'modRevision', path, is: 'equal', to: key.modRevision }],
        operations: [
          start === undefined ? { kind: 'delete', path } : { kind: 'put', path, value: JSON.stringify(start) },
        ],
      });
    } catch {
      // The next start then counts too many crashes, and forgets them in its turn.
    }
  }
}
