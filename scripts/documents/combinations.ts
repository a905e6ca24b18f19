/** The page with the results of the suite `combinations`. */
import { advice } from '../../test-e2e/applications/combinations/advice.ts';
import type { Application } from '../../test-e2e/applications/combinations/application.ts';
import { applications } from '../../test-e2e/applications/combinations/applications/index.ts';
import { operations } from '../../test-e2e/applications/combinations/operations/index.ts';
import { type Operation, whyImpossible } from '../../test-e2e/applications/combinations/operations/operation.ts';
import { pairName, readOutcomes } from '../../test-e2e/applications/combinations/outcomes.ts';
import { page, table } from './markdown.ts';

const legend = [
  [
    'exact',
    'The result is correct, and you do not need to do anything. Input that the operation discards by design, such as records written after a recovery point, may have no result.',
  ],
  ['refused', 'The command is rejected and changes nothing. Its message tells you what to do.'],
  ['stopped', 'The application stops, or one of its calls fails, with an error that explains the cause.'],
  [
    'named',
    'The application keeps running. The command, `ottla doctor` or a log message reports what was lost or repeated, or what to do.',
  ],
  [
    'if running, if behind',
    '"If running" applies only if the application is running during the operation. "If behind" applies only if it is stopped and has a backlog.',
  ],
  ['no topic', 'Not applicable: locks and coordination keys are stored in the metadata, not in a topic.'],
  ['no helper topic', 'Not applicable: Ottla does not create a separate topic for this application.'],
  ['no journal', 'Not applicable: only a queue with steps has a journal.'],
  ['new feature', 'Not applicable: the previous release cannot run this application.'],
];

export function combinationsDocument(): string {
  const outcomes = readOutcomes();
  const needed = new Set(Object.values(outcomes).flat());
  const described = ({ name, description }: Application | Operation): string[] => [name, description];
  return page(
    'What an operation does to an application',
    'Before you run an operation, look up how it affects each kind of [application](#applications). A cell gives the outcome and, after the colon, the case to look up under [Remedies](#remedies). The table comes from `npm run e2e -- combinations`, which runs every operation against every application with the default settings, applies each remedy, and checks the result again.',
    table(
      ['[operation](#operations)', ...applications.map(({ name }) => name)],
      operations.map((operation) => [
        operation.name,
        ...applications.map(
          (application) => whyImpossible(application, operation) ?? cell(outcomes, application, operation),
        ),
      ]),
    ),
    table(['word', 'meaning'], legend),
    '## Remedies',
    table(
      ['case', 'what happens, and what to do'],
      Object.entries(advice)
        .filter(([name]) => needed.has(name))
        .map(([name, { text }]) => [name, text])
        .sort(([one = ''], [other = '']) => (one < other ? -1 : 1)),
    ),
    '## Applications',
    table(['application', 'what it does, and what is checked'], applications.map(described)),
    '## Operations',
    table(['operation', 'steps'], operations.map(described)),
  );
}

function cell(outcomes: ReturnType<typeof readOutcomes>, application: Application, operation: Operation): string {
  const outcomeOf = (mode: string): readonly string[] => {
    const pair = pairName(application, operation, mode);
    const outcome = outcomes[pair];
    if (outcome !== undefined) return outcome;
    throw new Error(`${pair} has no outcome; run OTTLA_REWRITE_TRANSCRIPTS=1 npm run e2e -- combinations -t '${pair}'`);
  };
  const live = outcomeOf('live');
  const behind = outcomeOf('behind');
  const parts = [...new Set([...live, ...behind])].map((name) => {
    const ifRunning = behind.includes(name) ? '' : ' if running';
    const ifBehind = live.includes(name) ? '' : ' if behind';
    return `**${advice[name]?.verdict ?? ''}**${ifRunning}${ifBehind}: ${name}`;
  });
  return parts.join('; ') || 'exact';
}
