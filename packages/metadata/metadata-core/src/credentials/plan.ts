/** Plans changes of SCRAM credentials. */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import {
  credentialsMax,
  credentialUserCharsMax,
  itemsPerCommandMax,
  scramIterationsMax,
  scramIterationsMin,
  scramSaltBytesMax,
  scramSaltBytesMin,
} from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { credentialKey, ScramMechanism, scramKeyBytes } from '../state/credential.ts';
import { weighCredential } from '../state/weights.ts';
import type { AlterCredentials, AlterCredentialsReply, CredentialChange } from './commands.ts';
import { hasUser, needsFirstUser, unknownUser, userIdOf } from './users.ts';

type Change = CredentialChange & { readonly mechanism: ScramMechanism };

/** Groups the changes by user, and accepts or refuses all changes of one user together. */
export function planAlterCredentials(
  image: MetadataImage,
  command: AlterCredentials,
  context: PlanContext,
): Plan<AlterCredentialsReply> {
  const records: RecordOf<'credentialSet' | 'credentialDeleted'>[] = [];
  const featureLevelRefusal = levelProblem(image, 'credentials');
  let count = image.credentials.size;
  const isTooLong = command.changes.length > itemsPerCommandMax;
  const budget = new HeapBudget(image, context);
  const users = [...Map.groupBy(command.changes, ({ user }) => user)].map(([user, changes]) => {
    const added = changes.filter((change) => change.kind === 'set' && !image.credentials.has(keyOf(change))).length;
    const problem =
      featureLevelRefusal ??
      conditionProblem(image, user, command.condition) ??
      userProblem(image, changes) ??
      limitProblem(count + added, isTooLong) ??
      budget.take('users', added * weighCredential(credentialKey({ user, mechanism: ScramMechanism.sha256 })));
    if (problem !== undefined) return { user, outcome: problem };
    count += added;
    const userId = userIdOf(image, user) ?? context.randomTopicId();
    records.push(
      ...changes.map((change) => recordOf(change as Change, userId)),
      ...pairedDeletions(image, user, changes),
    );
    return { user, outcome: success };
  });
  return { records, reply: { users } };
}

/** A password that is replaced or deleted for one mechanism must not stay valid for the other one. */
function pairedDeletions(
  image: MetadataImage,
  user: string,
  changes: readonly CredentialChange[],
): RecordOf<'credentialDeleted'>[] {
  return Object.values(ScramMechanism)
    .filter((mechanism) => changes.every((change) => change.mechanism !== mechanism))
    .filter((mechanism) => image.credentials.get(credentialKey({ user, mechanism }))?.isPaired === true)
    .map((mechanism) => ({ kind: 'credentialDeleted', user, mechanism }));
}

function keyOf(change: CredentialChange): string {
  return credentialKey(change as Change);
}

function conditionProblem(
  image: MetadataImage,
  user: string,
  condition: AlterCredentials['condition'],
): ProtocolOutcome | undefined {
  if (condition === undefined) return undefined;
  if (condition === 'existing') return hasUser(image, user) ? undefined : unknownUser(user);
  if (condition === 'first' ? needsFirstUser(image) : !hasUser(image, user)) return undefined;
  return outcome(
    ErrorCode.DUPLICATE_RESOURCE,
    `User ${user.slice(0, 100)} exists already; "ottla user password" changes its password.`,
  );
}

function limitProblem(count: number, isTooLong: boolean): ProtocolOutcome | undefined {
  if (count <= credentialsMax && !isTooLong) return undefined;
  return outcome(
    ErrorCode.POLICY_VIOLATION,
    `A cluster has at most ${credentialsMax} credentials, and a request at most ${itemsPerCommandMax}; delete some first.`,
  );
}

/** The reason to refuse all changes of one user, or undefined. */
function userProblem(image: MetadataImage, changes: readonly CredentialChange[]): ProtocolOutcome | undefined {
  if (new Set(changes.map((change) => change.mechanism)).size < changes.length)
    return outcome(ErrorCode.DUPLICATE_RESOURCE, 'The request names a user and mechanism twice.');
  for (const change of changes) {
    const { user, mechanism } = change;
    if (!(Object.values(ScramMechanism) as number[]).includes(mechanism))
      return outcome(
        ErrorCode.UNSUPPORTED_SASL_MECHANISM,
        `Mechanism ${mechanism} is unknown; there are SCRAM-SHA-256 (1) and SCRAM-SHA-512 (2).`,
      );
    if (user === '' || user.length > credentialUserCharsMax)
      return unacceptable(`A user is named with 1 to ${credentialUserCharsMax} characters, not ${user.length}.`);
    if (change.kind === 'delete' && !image.credentials.has(keyOf(change)))
      return outcome(
        ErrorCode.RESOURCE_NOT_FOUND,
        `User ${user.slice(0, 100)} has no credential of mechanism ${mechanism}.`,
      );
    const problem = change.kind === 'set' ? valueProblem(change) : undefined;
    if (problem !== undefined) return unacceptable(problem);
  }
  return undefined;
}

/** A password with few iterations is easy to guess, so low numbers are refused for every user. */
function valueProblem(change: Extract<CredentialChange, { kind: 'set' }>): string | undefined {
  const { iterations, salt, storedKey, serverKey } = change;
  if (!Number.isInteger(iterations) || iterations < scramIterationsMin || iterations > scramIterationsMax)
    return `A credential has from ${scramIterationsMin} to ${scramIterationsMax} iterations, not ${iterations}.`;
  if (salt.length < scramSaltBytesMin || salt.length > scramSaltBytesMax)
    return `The salt of a credential has from ${scramSaltBytesMin} to ${scramSaltBytesMax} bytes, not ${salt.length}.`;
  const bytes = scramKeyBytes[change.mechanism as ScramMechanism];
  if (storedKey.length !== bytes || serverKey.length !== bytes)
    return `Stored key and server key of mechanism ${change.mechanism} have ${bytes} bytes each.`;
  return undefined;
}

function recordOf(change: Change, userId: string): RecordOf<'credentialSet' | 'credentialDeleted'> {
  const { user, mechanism } = change;
  if (change.kind === 'delete') return { kind: 'credentialDeleted', user, mechanism };
  const { salt, iterations, storedKey, serverKey, isPaired } = change;
  const credential = { user, mechanism, salt, iterations, storedKey, serverKey, userId };
  return { kind: 'credentialSet', credential: isPaired === true ? { ...credential, isPaired } : credential };
}

function unacceptable(sentence: string): ProtocolOutcome {
  return outcome(ErrorCode.UNACCEPTABLE_CREDENTIAL, sentence);
}
