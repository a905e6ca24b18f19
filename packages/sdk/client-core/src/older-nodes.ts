/**
 * Reads the sentences of nodes that are too old to send a code. A released version never changes its words, so matching them is safe here.
 * For a new case, let the node send a code beside its sentence instead.
 */

/** `ListUsesResponse.incompleteCode` for a node before 0.9.0. */
export function guessIncompleteCode(incompleteBecause: string): 'coordinatorUnavailable' | 'noMetadataLeader' {
  return incompleteBecause.includes('coordinator') ? 'coordinatorUnavailable' : 'noMetadataLeader';
}

/** `BucketUser.problemCode` for a node before 0.9.0. */
export function guessBucketProblemCode(problem: string): 'damage' | 'lifecycleRule' | 'contested' | 'other' {
  if (problem.startsWith('objects of ')) return 'damage';
  if (problem.startsWith('the lifecycle rule ')) return 'lifecycleRule';
  return problem.startsWith('nothing is deleted ') ? 'contested' : 'other';
}

/** Whether this INVALID_REQUEST comes from a node of 0.5.0. It skips the terms of an append, and so misses the position in them. */
export function hasSkippedAppendTerms(message: string): boolean {
  return message.includes('needs expected_position');
}
