/** The names, values and messages of jobs with steps, in the form in which they are stored. */
import {
  assert,
  type JobPosition,
  jobIdOf,
  parseJobId,
  type TopicLife,
  writeJson,
  writeJsonReporting,
} from '@ottla/base';
import {
  InvalidOptionError,
  objectArgument,
  reasonOf,
  SerializationError,
  shown,
  textArgument,
} from '@ottla/client-core';
import { stepNameCharsMax, stepValueBytesMax } from '../limits.ts';

/** A message in the inbox of a job, ready to be sent. */
export interface EncodedMessage {
  readonly subject: string;
  /** The JSON of a `Message`. */
  readonly json: string;
}

export const signalSubject = (name: string): string => `signal ${name}`;
/** Undefined for the subject of another message. */
export const signalNameOf = (subject: string): string | undefined =>
  subject.startsWith('signal ') ? subject.slice('signal '.length) : undefined;
export const childSubject = (step: string, index: number): string => `child ${index} ${step}`;
export const isChildSubject = (subject: string): boolean => subject.startsWith('child ');

/**
 * The id of a job with the incarnation of its topic. A topic that is created again has the same offsets, and its job 0-0 must not find the
 * steps of the old one.
 */
export function runIdOf(life: TopicLife | undefined, jobId: string): string {
  assert(life !== undefined, 'a job comes from a known incarnation of its topic');
  const { partition, offset, lifeTag } = parseJobId(jobId) as JobPosition;
  return lifeTag === undefined ? jobIdOf(life, partition, offset, true) : jobId;
}

/** Throws an `InvalidOptionError` or a `SerializationError`. */
export function signalMessageOf(
  name: string,
  value: unknown,
  options: { readonly id?: string | undefined },
  nowMs: number,
): EncodedMessage {
  const { id } = objectArgument('options', options, "an object, for example { id: 'event-42' }");
  const subject = signalSubject(nameArgument('the name of the signal', name));
  const fields = { subject, sentMs: nowMs, id: id === undefined ? undefined : nameArgument('id', id) };
  return { subject, json: withValue(fields, jsonOfSignal(value)) };
}

export function nameArgument(what: string, name: string): string {
  if (textArgument(what, name).length <= stepNameCharsMax) return name;
  throw new InvalidOptionError(`${what} is ${shown(name)}; it can have at most ${stepNameCharsMax} characters`);
}

/** Undefined for a value without JSON, such as undefined. */
function jsonOfSignal(value: unknown): string | undefined {
  try {
    return withinValueLimit(writeJson(value));
  } catch (cause) {
    throw new SerializationError(`the value of the signal cannot be stored: ${reasonOf(cause)}`, { cause });
  }
}

/** Returns the JSON, or throws a `RangeError`. */
export function withinValueLimit(json: string | undefined): string | undefined {
  const bytes = json === undefined || json.length * 3 <= stepValueBytesMax ? 0 : Buffer.byteLength(json);
  if (bytes <= stepValueBytesMax) return json;
  throw new RangeError(
    `its JSON has ${bytes} bytes, and the limit is ${stepValueBytesMax}; store it elsewhere, and pass on its address`,
  );
}

/** The JSON of an object with at least one field, and with a further field `value` that is JSON already. */
export function withValue(fields: object, json: string | undefined): string {
  // The entry of a wait has the value of its signal among its fields.
  const others = writeJsonReporting(fields, () => undefined) as string;
  return json === undefined ? others : `${others.slice(0, -1)},"value":${json}}`;
}
