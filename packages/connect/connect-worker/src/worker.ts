/** A worker: a member of its group, and the REST API. After a lost session it joins again. */
import { messageOf } from '@ottla/base';
import { OttlaClientError } from '@ottla/client-core';
import { createPluginContext } from '@ottla/connect';
import { createPrometheusMetrics } from '@ottla/platform-node';
import { Member, type MemberParts } from './cluster/member.ts';
import { Store } from './cluster/store.ts';
import { backoffMsMin } from './limits.ts';
import type { RestOptions } from './rest/server.ts';
import { type ConnectOptions, createRuntime } from './runtime.ts';
import { unlessAborted } from './tasks/task-run.ts';

export interface WorkerOptions extends Omit<ConnectOptions, 'metrics'>, RestOptions {
  /** Ends the wait for the cluster. `startWorker` then rejects. */
  readonly signal?: AbortSignal | undefined;
  /** Encrypts the literal secrets of stored configs. All workers of a group need the same. Default: a key in the cluster. */
  readonly secretKey?: string | undefined;
}

export interface Worker {
  /** The address of the REST API. */
  readonly url: string;
  /** Stops the tasks in good order, and leaves the group, so that other workers take them at once. */
  close(): Promise<void>;
}

/** Resolves when the worker has joined its group. It waits for a cluster that is not reachable, but not for a refused login. */
export async function startWorker(options: WorkerOptions = {}): Promise<Worker> {
  const { startRestServer } = await import('./rest/server.ts');
  const metrics = createPrometheusMetrics();
  const runtime = createRuntime({ ...options, metrics });
  const store = new Store(runtime.coordination, runtime.group, options.secretKey);
  const closing = new AbortController();
  const state = { isJoined: false };
  const server = await startRestServer({ runtime, store, metrics, isJoined: () => state.isJoined }, options);
  let membership: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    closing.abort();
    await membership?.catch(() => undefined);
    await server.close();
    await runtime.close();
    metrics.close();
  };
  try {
    await new Promise<void>((resolve, reject) => {
      const stop = (): void => reject(new Error('The worker was stopped before it had joined its group.'));
      if (options.signal?.aborted === true) stop();
      options.signal?.addEventListener('abort', stop, { once: true });
      membership = stayMember({ runtime, store, worker: server.worker }, closing.signal, (isJoined) => {
        state.isJoined = isJoined;
        if (isJoined) resolve();
      });
      membership.catch(reject);
    });
  } catch (error) {
    await close();
    throw error;
  }
  return { url: server.url, close };
}

/** Joins the group, and joins again after each lost session, until `signal` aborts. Throws only if the first join is refused. */
async function stayMember(
  parts: Omit<MemberParts, 'session'>,
  signal: AbortSignal,
  joined: (is: boolean) => void,
): Promise<void> {
  const { runtime, store, worker } = parts;
  const context = createPluginContext({ signal });
  const history = { hasJoined: false };
  while (!signal.aborted) {
    try {
      const opening = store.coordination.openSession({
        timeoutMs: runtime.sessionTimeoutMs,
        owner: `connect ${worker}`,
      });
      const session = await unlessAborted(opening, signal);
      if (session === undefined) return;
      void session.lost.then((error) => runtime.logger.warn('connect.worker.session.lost', { reason: error.message }));
      const running = new Member({ ...parts, session }).run(signal, () => {
        history.hasJoined = true;
        joined(true);
      });
      // A session that cannot be closed ends at its timeout.
      await running.finally(() =>
        unlessAborted(
          session.close().catch(() => undefined),
          AbortSignal.timeout(2_000),
        ),
      );
    } catch (error) {
      const isRefused =
        error instanceof OttlaClientError &&
        (error.code === 'invalidOption' || /AUTH\w+_FAILED$/.test(error.kafkaError ?? ''));
      if (isRefused && !history.hasJoined) throw error;
      runtime.logger.warn('connect.worker.join.failed', { reason: messageOf(error) });
      await context.sleep(4 * backoffMsMin);
    }
    joined(false);
  }
}
