/** The context of plug-ins on the real machine: its clock, its timers and its directories. */
import { lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type Logger, printable, silentLogger } from '@ottla/base';
import { ConnectConfigError } from './errors.ts';
import { timerMsMax, warningsMax } from './limits.ts';
import type { PluginContext } from './plugin.ts';

export interface ContextOptions {
  /** Default: `test`. */
  readonly connector?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly logger?: Logger | undefined;
  /** The allowed directories. Relative paths begin at the first. Default: none. */
  readonly directories?: readonly string[] | undefined;
  /** Called with all current warnings when they change. */
  readonly warned?: ((warnings: readonly string[]) => void) | undefined;
}

export function createPluginContext(options: ContextOptions = {}): PluginContext {
  const {
    connector = 'test',
    signal = new AbortController().signal,
    logger = silentLogger,
    directories = [],
  } = options;
  const warnings = new Set<string>();
  return {
    connector,
    signal,
    logger,
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    timers: {
      after: (delayMs, fire) => {
        const handle = setTimeout(fire, Math.min(delayMs, timerMsMax)).unref();
        return { cancel: () => clearTimeout(handle) };
      },
      soon: (task) => void setImmediate(task),
      next: (task) => process.nextTick(task),
    },
    warn: (message) => {
      if (!warnings.has(message)) {
        logger.warn('connect.task.warning', { reason: message });
        if (warnings.size < warningsMax) options.warned?.([...warnings.add(message)]);
      }
      return () => {
        if (warnings.delete(message)) options.warned?.([...warnings]);
      };
    },
    sleep: (delayMs) => sleep(delayMs, signal),
    resolvePath: (path) => allowedPath(path, directories),
  };
}

function sleep(delayMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((done) => {
    const end = (): void => {
      clearTimeout(handle);
      signal.removeEventListener('abort', end);
      done();
    };
    const handle = setTimeout(end, Math.min(delayMs, timerMsMax));
    signal.addEventListener('abort', end);
  });
}

function allowedPath(path: string, directories: readonly string[]): string {
  const real = path.includes('\0') ? undefined : realPathOf(resolve(directories[0] ?? '.', path));
  if (real !== undefined && directories.some((directory) => contains(realPathOf(resolve(directory)), real)))
    return real;
  const allowed = directories.length === 0 ? 'none' : directories.join(', ');
  throw new ConnectConfigError(
    `${printable(path)} is outside the allowed directories (${allowed}). Allow its directory with --allow-dir.`,
  );
}

/** Follows links in the part of the path that exists. Undefined for a link to nowhere, which a write would follow. */
function realPathOf(path: string): string | undefined {
  try {
    return realpathSync(path);
  } catch {
    const parent = dirname(path) === path || exists(path) ? undefined : realPathOf(dirname(path));
    return parent === undefined ? undefined : join(parent, basename(path));
  }
}

function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    // The connector cannot open such a path either, and reports the reason.
    return false;
  }
}

function contains(directory: string | undefined, path: string): boolean {
  if (directory === undefined) return false;
  const way = relative(directory, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}
