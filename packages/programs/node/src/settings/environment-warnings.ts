/** Warnings about variables that look like settings and have no effect. They do not prevent a start. */
import { spellingAdvice } from '@ottla/base';
import { isKafkaSetting, settingAdvice } from '@ottla/metadata-core';
import { kafkaVariableWarning } from './kafka-settings.ts';
import { environmentNameOf } from './node-settings.ts';
import { allSettings, settingNames } from './resolve.ts';
import { environmentSource, foreignVariable, settingNameOf } from './sources.ts';

/** One sentence for each such variable. Values are left out, because they may be passwords. */
export function environmentWarnings(environment: Readonly<Record<string, string | undefined>>): readonly string[] {
  const known = allSettings.map(({ name }) => environmentNameOf(name));
  const unknown = environmentSource(environment, allSettings).unknown.filter((name) => !foreignVariable.test(name));
  return [
    ...unknown.map((variable) => {
      const name = settingNameOf(variable);
      const advice = isKafkaSetting(name) ? settingAdvice(name, known) : spellingAdvice(variable, known);
      return `the environment variable ${variable} names no setting and is ignored. ${advice}`;
    }),
    ...Object.keys(environment).flatMap((variable) => kafkaVariableWarning(variable, settingNames) ?? []),
  ];
}
