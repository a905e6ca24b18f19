/** What the commands of `ottla record` share: the key as it is typed, and the client of its topic. */

import { type Logger, silentLogger } from '@ottla/base';
import {
  KeyedTopic,
  type KeyedTopicOptions,
  OffsetOutOfRangeError,
  OttlaClientError,
  SplitKeyError,
} from '@ottla/keys';
import { type Command, Option } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { keyRequestMsMax } from '../limits.ts';
import type { Bytes } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientOptionsOf, requireRunningCluster } from './client-options.ts';
import { type RegistryFlags, registryCommand } from './registry-flags.ts';

export interface KeyFlags extends RegistryFlags {
  readonly keyEncoding: 'text' | 'base64' | 'hex';
  readonly partition?: number;
  readonly lifeId?: string;
}

export const lifeIdHelp =
  'the lifeId that --json printed with the position; the position is rejected if a restore has made it stale';

/**
 * Prints the SDK's warnings about ambiguous positions and histories that retention has cut. A command only warns of an ambiguous position,
 * because its new client cannot know where the position came from.
 */
const warnings: Logger = {
  ...silentLogger,
  warn: (event, fields) => {
    const reason = fields?.['reason'];
    notice(typeof reason === 'string' ? withFlags(reason) : `${event} ${JSON.stringify(fields)}`);
  },
};

/** Replaces the names of the SDK's options with those of the flags. */
function withFlags(advice: string): string {
  return advice.replace('skipDeleted: true', '--skip-deleted').replace('lifeId', '--life-id');
}

/** Adds a command whose first arguments are a topic and a key. */
export function keyCommand(parent: Command, name: string, description: string): Command {
  return registryCommand(parent, `${name} <topic> <key>`)
    .description(description)
    .addOption(
      new Option('--key-encoding <name>', 'how the <key> argument is encoded')
        .choices(['text', 'base64', 'hex'])
        .default('text'),
    )
    .option(
      '--partition <number>',
      'use only this partition (default: search all partitions for the key)',
      wholeNumber(0),
    );
}

/** Decodes the typed key, and rejects invalid input. Node would silently replace or skip it, and so select another key. */
export function keyBytes(text: string, { keyEncoding }: KeyFlags): Uint8Array {
  if (keyEncoding === 'text') {
    if (text.includes('\ufffd'))
      throw new UsageError('the key is not UTF-8 text; give it with --key-encoding hex or base64');
    return Buffer.from(text);
  }
  const digits = text.replace(keyEncoding === 'hex' ? /\s|^0x/g : /\s/g, '');
  const pattern = keyEncoding === 'hex' ? /^([\da-f]{2})*$/i : /^([\w+/-]{4})*([\w+/-]{2,3}={0,2})?$/;
  if (!pattern.test(digits))
    throw new UsageError(`the key ${text} is not ${keyEncoding}; correct it, or leave out --key-encoding`);
  return Buffer.from(digits, keyEncoding);
}

/** Runs `task` with a client, and closes it. Ctrl-C closes it early, so the task rejects with a `ClosedError`. */
export async function withKeyedTopic<Result>(
  name: string,
  flags: KeyFlags,
  options: KeyedTopicOptions<Bytes>,
  task: (topic: KeyedTopic<Bytes>) => Promise<Result>,
): Promise<Result> {
  await requireRunningCluster(flags);
  const topic = new KeyedTopic(name, {
    ...clientOptionsOf(flags),
    timeoutMs: keyRequestMsMax,
    onAmbiguousPosition: 'warn',
    logger: warnings,
    ...options,
  });
  const stop = (): void => void topic.close(0);
  process.once('SIGINT', stop);
  try {
    return await task(topic);
  } catch (error) {
    if (error instanceof OttlaClientError) error.message = messageWithFlags(error as OttlaClientError, name);
    throw error;
  } finally {
    process.off('SIGINT', stop);
    await topic.close(0);
  }
}

/** The advice of the SDK names its options. */
function messageWithFlags(error: OttlaClientError, topic: string): string {
  const { message, kafkaError } = error;
  if (error instanceof OffsetOutOfRangeError) return withFlags(message);
  if (error instanceof SplitKeyError) return `${message} (--partition)`;
  if (kafkaError !== 'INVALID_CONFIG') return message;
  return `topic ${topic} has no index by key; switch it on with: ottla config set topic ${topic} key.index.enable=true`;
}
