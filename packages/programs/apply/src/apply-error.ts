import { OttlaError } from '@ottla/base';
import { problemsShownMax } from './limits.ts';

/** A reason not to apply a file. */
export interface Problem {
  /** From 1. Undefined if no single line is the cause. */
  readonly line: number | undefined;
  readonly message: string;
}

/** After `invalidFile` and `refused`, nothing was changed. After `incomplete`, a part of the plan may be in effect. */
type ApplyErrorCode = 'invalidFile' | 'refused' | 'incomplete';

export class ApplyError extends OttlaError<ApplyErrorCode> {
  readonly problems: readonly Problem[];
  /** The lines of the message. A name within a line may contain a line break of its own. */
  readonly lines: readonly string[];

  constructor(code: ApplyErrorCode, path: string, problems: readonly Problem[]) {
    // A mistake in an anchor is found once for each alias.
    const distinct = [...new Map(problems.map((problem) => [JSON.stringify(problem), problem])).values()];
    distinct.sort((left, right) => (left.line ?? 0) - (right.line ?? 0));
    const lines = [
      code === 'incomplete'
        ? `${path} is not applied completely; remove the cause and apply it again`
        : `${path} cannot be applied, and nothing was changed`,
      ...distinct
        .slice(0, problemsShownMax)
        .map(({ line, message }) => (line === undefined ? message : `${path}:${line}: ${message}`)),
      ...(distinct.length > problemsShownMax ? [`and ${distinct.length - problemsShownMax} more`] : []),
    ];
    super(code, lines.join('\n'));
    this.problems = distinct;
    this.lines = lines;
  }
}
