/** The limits of this package, each with its effect. */

/** Bytes of a value for `ottla key put`, which is also the limit of servers. Above: nothing is written. */
export const keyValueBytesMax: number = 256 * 1024;

/** Keys that are compared with a misspelled path. The others are not considered. */
export const comparedKeysMax = 1_000;

/**
 * Columns of a value in a table on a terminal. The rest is omitted; `ottla key get` and `--json` print the whole value.
 */
export const shownValueCharsMax = 60;

/**
 * Keys that `ottla key delete --prefix` deletes at one revision, which is also the limit of servers. The others follow
 * at later revisions.
 */
export const keysPerDeletion = 128;

/** Milliseconds that interrupted moves have to end their session. Then the process exits, and the session expires. */
export const interruptedMsMax = 2_000;

/** Milliseconds without contact from which a voter can be readmitted. A voter with contact is left as it is. */
export const voterSilenceMsMin = 2_000;

/** Checks at which the silence of a voter has not grown. Then the voter counts as one with contact. */
export const voterContactsMin = 4;

/** Milliseconds between the attempts to add a readmitted node that does not run yet. */
export const readmissionRetryMs = 500;
/** Bytes of a file with a new password. A larger one is refused. */
export const passwordFileBytesMax = 8192;

/** Pages and sections that a search of `ottla manual` lists. Weaker matches are omitted. */
export const manualMatchesMax = 10;

/** Deleted rules for which `acl revoke` checks whether another rule still allows the same. */
export const revokedCheckedMax = 20;
/** Milliseconds for which `cluster remove` repeats the change of the members, and waits until the broker is fenced. */
export const removalMsMax = 60_000;
/** Milliseconds between two checks of that broker. */
export const removalPollMs = 100;
/** Milliseconds for which `cluster remove` waits until a learner has the missing vote. Then it warns of the even number of voters. */
export const promotionMsMax = 5_000;
/** Milliseconds for which `ottla record` waits for a leader, an index or an open transaction. Then it fails with the reason. */
export const keyRequestMsMax = 20_000;
/** Bytes of the input of `ottla record append`, which is also the limit of the SDK. Above: nothing is stored. */
export const appendInputBytesMax: number = 8 * 1024 * 1024;
/** Records of that input. Above: likewise. */
export const appendInputRecordsMax = 100_000;
