/** `ottla record dump`: prints the records in a file of a data directory. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { counted } from '@ottla/base';
import type { Command } from 'commander';
import { defaultFormat, type RecordFormat, recordFormat, recordJson } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import { UsageError } from '../usage-error.ts';
import { type DecodeFlags, isolationLevelOption } from './consume-flags.ts';

export function addRecordDumpCommand(record: Command): void {
  record
    .command('dump <file>')
    .description(
      'print the records in a log segment, or in a file that a replica has set aside; works without a running node',
    )
    .addOption(isolationLevelOption())
    .option(
      '--format <text>',
      `the output format, as in "ottla consume"; %t is the topic id (default: "${defaultFormat}")`,
    )
    .option('--json', 'print each record as one line of JSON')
    .action(dump);
}

async function dump(file: string, flags: Pick<DecodeFlags, 'isolationLevel' | 'format' | 'json'>): Promise<void> {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(
      `${file} is no file on this machine; name one .log file, on the node that "ottla doctor" shows`,
    );
  const format: RecordFormat =
    flags.json === true ? (record) => Buffer.from(recordJson(record)) : recordFormat(flags.format ?? defaultFormat);
  const { readLogFile } = await import('@ottla/node');
  const { topic = '', partition = -1 } = partitionOfPath(resolve(file));
  const skipped = { abort: 0, open: 0 };
  try {
    for await (const { records, transaction } of readLogFile(file)) {
      if (flags.isolationLevel === 'read_committed' && (transaction === 'abort' || transaction === 'open')) {
        skipped[transaction] += records.length;
        continue;
      }
      const lines = records.map((record) =>
        format({ ...record, topic, partition: Number(partition), timestamp: record.timestampMs }),
      );
      await writeOut(Buffer.concat(lines));
    }
  } finally {
    if (skipped.abort + skipped.open > 0)
      notice(
        `skipped ${counted(skipped.abort, 'record')} of aborted transactions, and ${skipped.open} of transactions that do not end in this file; --isolation-level read_uncommitted prints them`,
      );
  }
}

/** Only the path names the partition. A replica has its files in the directory of its topic, and a paired site has all in one directory. */
function partitionOfPath(path: string): { readonly topic?: string; readonly partition?: string } {
  const ofSite = /-(?<partition>\d+)\.\d+-\d+--?\d+\.(?<topic>[0-9a-f]{32})\.log$/;
  const ofReplica = /(?:(?<topic>[0-9a-f]{32})[\\/])?(?<partition>\d+)(?:\.[a-z]+-[-\d]+|[\\/][.\d]+)\.log$/;
  return (ofSite.exec(path) ?? ofReplica.exec(path))?.groups ?? {};
}
