/** `ottla manual`: the manual of the installed version. Messages refer to its sections. */
import { nearestName } from '@ottla/base';
import type { Command } from 'commander';
import { searchTopics, topicsWithText } from '../manual/search.ts';
import { anchorOf, linkedTopic, readTopics, type Topic, topicsNamed } from '../manual/topics.ts';
import { notice, printJson, printLines, printTable } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

export function addManualCommand(program: Command): void {
  program
    .command('manual')
    .description('print a page or section of the manual, search it, or list its pages')
    .argument('[topic...]', 'a page, a heading or words to search for, such as runbook, retry or fetchMinBytes')
    .option('--json', 'print the output as JSON')
    .action((words: readonly string[], { json = false }: { readonly json?: boolean }) => {
      if (words.length === 0) listPages(json);
      else show(words.join(' '), json);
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

function show(typed: string, json: boolean): void {
  const topics = readTopics();
  const linked = linkedTopic(typed);
  const found = linked === undefined ? topicsNamed(topics, typed) : [linked];
  const names = [...new Set(found.map(({ name }) => name))];
  if (names.length > 1) throw new UsageError(`several topics have this name; choose one of ${names.join(', ')}`);
  if (found[0] !== undefined) {
    printTopic(found[0], json);
    return;
  }
  const titled = searchTopics(topics, typed);
  const matches = titled.length > 0 ? titled : topicsWithText(topics, typed);
  const missing = `the manual has no page or heading "${typed}"`;
  if (matches.length === 0) throw new UsageError(`${missing}; ${spellingAdvice(topics, typed)}`);
  if (json) throw new UsageError(`${missing}; the best matches are ${matches.map(({ name }) => name).join(', ')}`);
  printTable(
    ['name', 'title'],
    matches.map(({ name, title }) => [name, title]),
  );
  notice('these are the best matches; give one of their names to "ottla manual" to read it');
  // A script must not take this list for the page that it has asked for.
  process.exitCode = 2;
}

function spellingAdvice(topics: readonly Topic[], typed: string): string {
  const nearest = nearestName(
    anchorOf(typed),
    topics.map(({ name }) => name.replace(/.*[/#]/, '')),
  );
  return nearest === undefined ? '"ottla manual" lists its pages' : `did you mean ${nearest}?`;
}
