/** Shows the failures and warnings of `ottla connect run` to `ottla doctor`. A run without any opens no session and writes no key. */
import { messageOf } from '@ottla/base';
import { isUnauthorized } from '@ottla/client-core';
import { createPluginContext } from '@ottla/connect';
import type { Session } from '@ottla/coordination';
import { keyPathOf } from './keys.ts';
import { requestPollMs } from './limits.ts';
import type { Runtime } from './runtime.ts';
import type { Supervisor } from './tasks/supervisor.ts';

/** Works until `signal` aborts, and never rejects. The keys end when the runtime is closed. */
export async function reportRun(
  runtime: Runtime,
  supervisors: readonly Supervisor[],
  signal: AbortSignal,
): Promise<void> {
  const { coordination, group, sessionTimeoutMs } = runtime;
  const context = createPluginContext({ signal });
  const written = new Map<string, string>();
  let session: Session | undefined;
  const report = async ({ connector, task, status }: Supervisor): Promise<void> => {
    const path = keyPathOf(group, 'runs', connector, task);
    const value = JSON.stringify(status);
    if (written.has(path) ? written.get(path) === value : (status.trace ?? status.warnings) === undefined) return;
    session ??= await coordination.openSession({ timeoutMs: sessionTimeoutMs, owner: 'connect run' });
    await coordination.put(path, value, { session });
    written.set(path, value);
  };
  while (!signal.aborted) {
    if (session?.signal.aborted === true) {
      session = undefined;
      written.clear();
    }
    try {
      for (const supervisor of supervisors) await report(supervisor);
    } catch (error) {
      runtime.logger.debug('connect.report.failed', { reason: messageOf(error) });
      if (isUnauthorized(error)) return;
    }
    await context.sleep(requestPollMs);
  }
}
