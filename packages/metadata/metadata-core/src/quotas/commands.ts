import type { ProtocolOutcome } from '@ottla/base';
import { double, flag, list, object, orNull, orUndefined, type TypeOf, text, variant } from '../checks.ts';

/** One part of an entity in a request: any type, with a name, or null for the default. */
export const NamedQuotaPart = object({ type: text(), name: orNull(text()) });
export type NamedQuotaPart = TypeOf<typeof NamedQuotaPart>;

export const QuotaChangeAsked = object({
  name: text(),
  /** Undefined deletes the quota. */
  value: orUndefined(double()),
});
export type QuotaChangeAsked = TypeOf<typeof QuotaChangeAsked>;

/** Sets and deletes quotas. Each entity is independent. The changes of an entity are applied together or not at all. */
export const AlterQuotas = variant('alterQuotas', {
  entries: list(object({ parts: list(NamedQuotaPart), changes: list(QuotaChangeAsked) })),
  validateOnly: flag(),
});
export type AlterQuotas = TypeOf<typeof AlterQuotas>;

/** In the order of the command. */
export interface AlterQuotasReply {
  readonly entries: readonly { readonly outcome: ProtocolOutcome }[];
}
