/** The context of plug-ins on the real machine: its clock, its timers and its directories. */
import { lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type Logger, nearestName, printable, silentLogger, type Timers, wait } from '@ottla/base';
import { ConnectConfigError } from './errors.ts';
import { surplusWarningsMax, timerMsMax, warningsMax } from './limits.ts';
import type { PluginContext } from './plugin.ts';

export interface ContextOptions {
  /** Default: `test`. */
  readonly connector?: string | undefined;
  /** Tells the plug-in to stop. Default: one that is never aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Default: no log. */
  readonly logger?: Logger | undefined;
  /** The allowed directories. Relative paths are resolved from the first one. Default: none. */
  readonly directories?: readonly string[] | undefined;
  /** Called with all current warnings when they change. `waiting` has those with a `waitingTopic`, by that topic. */
  readonly warned?: ((warnings: readonly string[], waiting: ReadonlyMap<string, string>) => void) | undefined;
}

/** A context on the real clock and file system, for a plug-in that runs outside a worker. */
export function createPluginContext(options: ContextOptions = {}): PluginContext {
  warnOfMisspellings(options);
  const {
    connector = 'test',
    signal = new AbortController().signal,
    logger = silentLogger,
    directories = [],
  } = options;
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
    warn: warningsIn(logger, options.warned),
    sleep: (delayMs) => wait(sleepTimers, delayMs, signal),
    resolvePath: (path) => allowedPath(path, directories),
  };
}

/** The known options, including those of the test harnesses, which pass theirs on. */
const optionNames = ['connector', 'signal', 'logger', 'directories', 'warned', 'tolerant', 'reader', 'topicIdOf'];

/** Warns only of names close to an option, since a whole fixture may be passed. It avoids the logger, which is silent by default. */
function warnOfMisspellings(options: ContextOptions): void {
  for (const name of Object.keys(options)) {
    const meant = optionNames.includes(name) ? undefined : nearestName(name, optionNames);
    if (meant !== undefined && !(meant in options))
      process.emitWarning(`The context of a plug-in ignores the option ${name}. Did you mean ${meant}?`);
  }
}

type Warn = NonNullable<PluginContext['warn']>;

/** For contexts without `warn`. */
const loggedWarnings = new WeakMap<Logger, Warn>();

/**
 * Calls `context.warn`, or just logs the message once if the context has no such method. Call the returned function to
 * clear the warning.
 */
export function warn(context: PluginContext, message: string, waitingTopic?: string): () => void {
  if (context.warn !== undefined) return context.warn(message, waitingTopic);
  const logged = loggedWarnings.getOrInsertComputed(context.logger, () => warningsIn(context.logger, undefined));
  return logged(message);
}

function warningsIn(logger: Logger, warned: ContextOptions['warned']): Warn {
  const warnings = new Set<string>();
  /** The warnings beyond `warningsMax`, oldest first. One is shown when a shown warning ends. */
  const surplus = new Set<string>();
  const waiting = new Map<string, string>();
  let hasForgotten = false;
  const show = (): void => {
    const hasMore = surplus.size > 0 || hasForgotten;
    warned?.(hasMore ? [...warnings, 'There are more warnings, which only the log has.'] : [...warnings], waiting);
  };
  return (message, waitingTopic) => {
    if (waitingTopic !== undefined) waiting.set(waitingTopic, message);
    if (!warnings.has(message) && !surplus.has(message)) {
      logger.warn('connect.task.warning', { reason: message });
      if (surplus.size >= surplusWarningsMax) {
        surplus.clear();
        hasForgotten = true;
      }
      (warnings.size < warningsMax ? warnings : surplus).add(message);
      if (surplus.size <= 1) show();
    }
    return () => {
      if (waitingTopic !== undefined && waiting.get(waitingTopic) === message) waiting.delete(waitingTopic);
      if (surplus.delete(message) && surplus.size === 0) show();
      if (!warnings.delete(message)) return;
      const [next] = surplus;
      if (next !== undefined && surplus.delete(next)) warnings.add(next);
      show();
    };
  };
}

/** Unlike the timers of the context, a sleep keeps the process alive. */
const sleepTimers: Pick<Timers, 'after'> = {
  after: (delayMs, fire) => {
    const handle = setTimeout(fire, Math.min(delayMs, timerMsMax));
    return { cancel: () => clearTimeout(handle) };
  },
};

function allowedPath(path: string, directories: readonly string[]): string {
  const real = path.includes('\0') ? undefined : realPathOf(resolve(directories[0] ?? '.', path));
  if (real !== undefined && directories.some((directory) => contains(realPathOf(resolve(directory)), real)))
    return real;
  const allowed = directories.length === 0 ? 'none' : directories.join(', ');
  throw new ConnectConfigError(
    `${printable(path)} is outside the allowed directories (${allowed}). Allow its directory with --allow-dir, or with directories in startConnector.`,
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
