/** The refusals that both the leader's plan and the node of a request give. */
import { subjectCharsMax } from '../limits.ts';
import { type RegistryState, settingsInEffect, wholeRegistry } from '../state/registry.ts';
import { latestVersion, RegistryCode, type RegistryRefusal } from './commands.ts';

export function registryRefusal(code: RegistryCode, message: string): RegistryRefusal {
  return { kind: 'refused', code, message };
}

/** Begins with Confluent's words, because some clients search for them. */
export function subjectNotFound(subject: string): RegistryRefusal {
  return registryRefusal(RegistryCode.subjectNotFound, `Subject '${subject}' not found.`);
}

export function versionNotFound(subject: string, version: number): RegistryRefusal {
  const name = version === latestVersion ? 'latest' : version;
  return registryRefusal(RegistryCode.versionNotFound, `Version ${name} not found in subject '${subject}'.`);
}

/** The reason why no subject can have this name, or undefined. */
export function subjectNameProblem(name: string): RegistryRefusal | undefined {
  const invalid = (message: string): RegistryRefusal => registryRefusal(RegistryCode.invalidSubject, message);
  if (name === '' || name.length > subjectCharsMax)
    return invalid(`The name of a subject has 1 to ${subjectCharsMax} characters, not ${name.length}.`);
  if (/[\p{Cc}\p{Cs}]/u.test(name)) return invalid('The name of a subject cannot contain control characters.');
  if (name.startsWith(':.')) return invalid(`'${name}' names a context. Ottla has no contexts; omit that prefix.`);
  return ['*', '__GLOBAL', '__EMPTY'].includes(name) ? invalid(`The name '${name}' is reserved.`) : undefined;
}

/** The reason why the mode forbids any change of the subject, or undefined. */
export function readOnlyProblem(registry: RegistryState, subject: string): RegistryRefusal | undefined {
  const { mode } = settingsInEffect(registry, subject);
  if (!mode.startsWith('READONLY')) return undefined;
  const owner = subject === wholeRegistry ? 'The registry' : `Subject '${subject}'`;
  return registryRefusal(RegistryCode.notPermitted, `${owner} is in mode ${mode}; set the mode READWRITE first.`);
}

/** The reason why the mode forbids a new version with or without a given id, or undefined. */
export function modeProblem(registry: RegistryState, subject: string, hasId: boolean): RegistryRefusal | undefined {
  const readOnly = readOnlyProblem(registry, subject);
  if (readOnly !== undefined || hasId === (settingsInEffect(registry, subject).mode === 'IMPORT')) return readOnly;
  const message = hasId
    ? `Subject '${subject}' is not in mode IMPORT; set that mode, or omit the id.`
    : `Subject '${subject}' is in mode IMPORT; give the id of the schema, or set the mode READWRITE.`;
  return registryRefusal(RegistryCode.notPermitted, message);
}
