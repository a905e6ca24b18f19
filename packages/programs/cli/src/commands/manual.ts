/** `ottla manual`: the manual of the installed version. Messages refer to its sections. */
import { nearestName } from '@ottla/base';
import type { Command } from 'commander';
import { anchorOf, readTopics, type Topic, topicsNamed } from '../manual/topics.ts';
import { printJson, printLines, printTable } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

/** Adds the command. */
export function addManualCommand(program: Command): void {
  program
    .command('manual')
    .description('list the pages of the manual, or print one page or section')
    .argument('[topic...]', 'a page or a heading, such as runbook or a-lost-node')
    .option('--json', 'print the output as JSON')
    .action((words: readonly string[], { json = false }: { readonly json?: boolean }) => {
      if (words.length === 0) listPages(json);
      else printTopic(topicNamed(words.join(' ')), json);
    });
}

function listPages(json: boolean): void {
  const pages = readTopics().filter(({ name }) => !name.includes('#'));
  if (json) printJson(pages.map(({ name, title }) => ({ name, title })));
  else
    printTable(
      ['page', 'title'],
      pages.map(({ name, title }) => [name, title]),
    );
}

function printTopic({ name, title, lines }: Topic, json: boolean): void {
  if (json) printJson({ name, title, text: lines.join('\n') });
  else printLines(...lines.map((line) => line.replaceAll('\t', '  ')));
}

function topicNamed(typed: string): Topic {
  const topics = readTopics();
  const found = topicsNamed(topics, typed);
  const names = [...new Set(found.map(({ name }) => name))];
  if (names.length > 1) throw new UsageError(`several topics have this name; choose one of ${names.join(', ')}`);
  if (found[0] !== undefined) return found[0];
  const nearest = nearestName(
    anchorOf(typed),
    topics.map(({ name }) => name.replace(/.*[/#]/, '')),
  );
  const advice = nearest === undefined ? '"ottla manual" lists its pages' : `did you mean ${nearest}?`;
  throw new UsageError(`the manual has no page or heading "${typed}"; ${advice}`);
}
