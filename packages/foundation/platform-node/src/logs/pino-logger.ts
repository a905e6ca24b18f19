/**
 * The log port, implemented with pino: one JSON object in each line, with the name of the event in `event`. Lines are
 * written in the background and flushed at exit. Lines that cannot be written are dropped and counted.
 */
import { mkdirSync, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileSystemError, type LogFields, type Logger, printableJson } from '@ottla/base';
import type * as PinoModule from 'pino';
import { LineWriter } from './line-writer.ts';
import { readableLine } from './readable-line.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

export interface PinoLoggerOptions {
  /** Less important events are dropped. Default: `info`. */
  readonly level?: LogLevel;
  /** Writes lines for people instead of JSON. Default: false. */
  readonly pretty?: boolean;
  /** Where lines are written: `stdout` (default), `stderr`, the path of a file, or an object with `write`. */
  readonly destination?: 'stdout' | 'stderr' | { readonly file: string } | { write(line: string): void };
}

/** A logger that can write its waiting lines immediately. */
export interface FlushingLogger extends Logger {
  /** Writes all waiting lines synchronously. */
  flush(): void;
  /** Writes a line, with its newline, that such a logger has written as JSON in another process. */
  relay(line: string): void;
}

interface Sink {
  write(line: string): void;
  flushSync?(): void;
}

/**
 * Creates a logger. Throws a `FileSystemError` if its file cannot be opened. pino is loaded by this call, so a client
 * without a logger does not load it.
 */
export function createPinoLogger(options: PinoLoggerOptions = {}): FlushingLogger {
  const { pino, stdSerializers } = createRequire(import.meta.url)('pino') as typeof PinoModule;
  const isPretty = options.pretty === true;
  const sink = sinkOf(options.destination ?? 'stdout', isPretty);
  const serializers: Record<string, PinoModule.SerializerFn> = { error: stdSerializers.err, cause: stdSerializers.err };
  const lines: Sink = { write: (line) => sink.write(isPretty ? readableLine(line) : printableJson(line)) };
  const root = pino(
    {
      level: options.level ?? 'info',
      base: null,
      messageKey: 'event',
      timestamp: () => `,"time":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
      serializers,
    },
    lines,
  );
  return { ...adapted(root), flush: () => sink.flushSync?.(), relay: (line) => lines.write(line) };
}

function sinkOf(destination: NonNullable<PinoLoggerOptions['destination']>, isPretty: boolean): Sink {
  if (typeof destination === 'object' && 'write' in destination) return destination;
  const noticeOf = (count: number): string => {
    const fields = { level: 'warn', time: new Date().toISOString(), event: 'log.lines_dropped', count };
    const line = `${JSON.stringify(fields)}\n`;
    return isPretty ? readableLine(line) : line;
  };
  return new LineWriter({ descriptor: descriptorOf(destination), noticeOf });
}

function descriptorOf(destination: 'stdout' | 'stderr' | { readonly file: string }): number {
  if (destination === 'stdout') return 1;
  return destination === 'stderr' ? 2 : openLog(destination.file);
}

/**
 * The file is opened immediately, because a file that cannot be written should be reported at start, and a flush needs
 * an open file.
 */
function openLog(file: string): number {
  try {
    mkdirSync(dirname(file), { recursive: true });
    return openSync(file, 'a');
  } catch (thrown) {
    throw fileSystemError('open the log file', file, thrown);
  }
}

function adapted(logger: PinoModule.Logger): Logger {
  return {
    debug: (event, fields) => {
      logger.debug(fields ?? {}, event);
    },
    info: (event, fields) => {
      logger.info(fields ?? {}, event);
    },
    warn: (event, fields) => {
      logger.warn(fields ?? {}, event);
    },
    error: (event, fields) => {
      logger.error(fields ?? {}, event);
    },
    child: (fields: LogFields) => adapted(logger.child(fields)),
  };
}
