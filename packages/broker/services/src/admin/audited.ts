import type { Admission } from '@ottla/admission';
import { type ProtocolOutcome, succeeded } from '@ottla/base';
import type { AuditFields, Caller } from '@ottla/login';

/** An administrative change that a caller has requested. */
export interface Change {
  /** Like `topic.create`. */
  readonly action: string;
  readonly outcome: ProtocolOutcome;
  readonly fields?: AuditFields;
}

/** Writes a change to the audit log if it has succeeded. Returns its outcome. */
export function audited(
  { admission }: { readonly admission: Admission },
  caller: Caller,
  { action, outcome, fields }: Change,
): ProtocolOutcome {
  if (succeeded(outcome)) admission.audit.changed(caller, action, fields);
  return outcome;
}
