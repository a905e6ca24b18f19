/** Lets a serializer that needs a service of the cluster, such as the Schema Registry, learn which client uses it. */
import { weakMapOfAllCopies } from '@ottla/base';
import type { Duration } from '../arguments/duration.ts';
import type { ClientOptions } from '../options/options.ts';

type Choice = (options: ClientOptions<Duration>) => unknown;

/** By the very object, so that a user's wrapper or proxy around a serializer is never replaced. */
const choices = weakMapOfAllCopies<object, Choice>('serdeChoices');

/** `choose` returns the serializer for a client with these options, or throws an `InvalidOptionError`. */
export function followClient<Given extends object>(
  serde: Given,
  choose: (options: ClientOptions<Duration>) => Given,
): void {
  choices.set(serde, choose);
}

/** The serializer or deserializer that a client with these options must use in place of the given one. */
export function serdeFor<Given>(given: Given, options: ClientOptions<Duration>): Given {
  return (choices.get(given as object)?.(options) as Given | undefined) ?? given;
}
