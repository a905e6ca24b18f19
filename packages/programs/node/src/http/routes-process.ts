/**
 * Starts the process of a node's HTTP routes. A worker thread would not protect the node: V8 ends the whole process if one large
 * allocation passes the heap limit of a thread, and `--max-old-space-size` overrides that limit.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf, ottlaVersion, type Platform, type Timers } from '@ottla/base';
import { httpEntry } from '../worker-entry.ts';
import {
  httpHeapBytesMax,
  httpHeapBytesMin,
  httpHeapShare,
  httpProcessOutputCharsMax,
  httpSilenceMsMax,
  httpUnsentShare,
} from './limits.ts';
import { type Batch, isBatch, Link, type Send } from './link.ts';
import type { RoutesFunctions } from './link-functions.ts';
import { ProcessWatchdog } from './process-watchdog.ts';

export interface RoutesProcess {
  readonly link: Link<RoutesFunctions>;
  /** Resolves with the reason when the process has ended. */
  readonly ended: Promise<string>;
  kill(): void;
}

type Ports = Pick<Platform, 'logger' | 'timers' | 'heapBytesMax'>;

interface RoutesMemory {
  readonly heapBytes: number;
  /** For responses that their clients have not read yet. */
  readonly unsentBytes: number;
}

/** The limits of the process. In a container, Node.js gives the node half of the memory as its heap, so they follow the container too. */
export function routesMemory(nodeHeapBytes: number): RoutesMemory {
  const heapBytes = Math.min(Math.max(nodeHeapBytes * httpHeapShare, httpHeapBytesMin), httpHeapBytesMax);
  return { heapBytes, unsentBytes: heapBytes * httpUnsentShare };
}

/**
 * The routes run in the node's process if their program is missing, may not be started, or fails while it is loaded. A module that
 * `NODE_OPTIONS` preloads can cause that, because it runs in both processes.
 */
export async function startRoutes(
  { logger, timers, heapBytesMax = Number.POSITIVE_INFINITY }: Ports,
  stopping: AbortSignal,
): Promise<RoutesProcess> {
  const memory = routesMemory(heapBytesMax);
  let child: ChildProcess | undefined;
  try {
    child = await spawnChild(memory);
    const routes = linkToChild(child, timers);
    await waitUntilLoaded(child, routes, stopping);
    logger.info('http.process.started', { processId: child.pid });
    return routes;
  } catch (error) {
    // Do not fall back after a temporary failure (no resources, or a signal). The next request starts the process again.
    const code = (error as NodeJS.ErrnoException).code ?? '';
    if (['EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE'].includes(code) || typeof child?.signalCode === 'string') throw error;
    logger.warn('http.process.unavailable', {
      reason: messageOf(error),
      effect: 'the HTTP routes share the heap and the event loop of the node',
    });
    return inThisProcess(memory);
  }
}

function spawnChild({ heapBytes, unsentBytes }: RoutesMemory): Promise<ChildProcess> {
  const program = fileURLToPath(httpEntry);
  if (!existsSync(program)) throw new Error(`${program} does not exist; leave the package ottla out of the bundle`);
  const isSource = program.endsWith('.ts');
  const child = fork(program, [ottlaVersion, String(unsentBytes)], {
    execArgv: [
      `--max-old-space-size=${Math.floor(heapBytes / 2 ** 20)}`,
      ...(isSource ? ['--conditions', '@ottla/source', '--import', 'tsx'] : []),
    ],
    cwd: isSource ? dirname(program) : undefined,
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  return new Promise((resolve, reject) => child.once('spawn', () => resolve(child)).on('error', reject));
}

/** Waits for the empty batch that the program sends when it is ready. */
function waitUntilLoaded(child: ChildProcess, routes: RoutesProcess, stopping: AbortSignal): Promise<void> {
  const kill = (): void => routes.kill();
  stopping.addEventListener('abort', kill);
  if (stopping.aborted) kill();
  return new Promise<void>((resolve, reject) => {
    child.on('message', function ready(message) {
      if (!isBatch(message)) return;
      child.off('message', ready);
      resolve();
    });
    void routes.ended.then((reason) =>
      reject(new Error(`the process of the HTTP routes ended at its start: ${reason}`)),
    );
  }).finally(() => stopping.removeEventListener('abort', kill));
}

function linkToChild(child: ChildProcess, timers: Timers): RoutesProcess {
  const link = new Link<RoutesFunctions>((batch, sent) => void child.send(batch, sent));
  const kill = (): void => void child.kill('SIGKILL');
  let isReady = false;
  let isHung = false;
  const watchdog = new ProcessWatchdog(timers, {
    // The program would miss a message that arrives while it is loaded. If the link is closed, the process has ended.
    probe: () => void (isReady && link.ask('probe').catch(() => undefined)),
    onHung: () => {
      isHung = true;
      kill();
    },
  });
  child.on('message', (message) => {
    if (!isBatch(message)) return;
    isReady = true;
    watchdog.heard();
    link.receive(message);
  });
  let output = '';
  child.stderr?.on('data', (bytes: Buffer) => {
    output = (output + bytes.toString()).slice(-httpProcessOutputCharsMax);
  });
  const ended = new Promise<string>((resolve) => {
    child.once('close', (code, signal) => {
      watchdog.stop();
      const how = signal === null ? `exit code ${code}` : `signal ${signal}`;
      if (isHung) resolve(`it did not respond for ${httpSilenceMsMax / 1000} s`);
      else resolve(output.includes('out of memory') ? 'its heap was full' : `${how} ${output}`.trim());
    });
  });
  return { link, ended, kill };
}

async function inThisProcess({ unsentBytes }: RoutesMemory): Promise<RoutesProcess> {
  const { serveRoutes } = await import('./serve-routes.ts');
  const sendTo =
    (receive: (batch: Batch) => void): Send =>
    (batch, sent) => {
      receive(batch);
      sent();
    };
  const link = new Link<RoutesFunctions>(sendTo((batch) => other.receive(batch)));
  const other = serveRoutes(
    sendTo((batch) => link.receive(batch)),
    unsentBytes,
  );
  const { promise: ended, resolve } = Promise.withResolvers<string>();
  const kill = (): void => resolve('the node stops');
  return { link, ended, kill };
}
