/**
 * A client of a group with server-side assignment, as a number of 15 bits. It behaves as Kafka's clients do:
 *
 * - It has one heartbeat in flight. After a lost one it sends all fields with the next.
 * - First it gives up the partitions that its newest assignment does not contain. Then it takes the new ones.
 * - It reports its partitions only when it has changed to a new assignment, even if that contains what it already had.
 *
 * A client outside of the group is 0: it has not joined, was fenced, or has crashed.
 */
import { setCount } from './renamings.ts';

/** A client that is no member, or does not know it. */
export const outside = 0;

/**
 * The client's epoch, compared with that of its member in the coordinator: the same, the one before it, or another one. It
 * is 0 outside of the group.
 */
export const Epoch = { other: 1, previous: 2, current: 3 } as const;

/** The next heartbeat: without partitions, with partitions, or with all fields. */
const Report = { nothing: 0, partitions: 1, everything: 2 } as const;

/** A heartbeat. 0 has no partitions, the next 8 have a set of partitions, and the others have all fields. */
export const fullRequest: number = 1 + setCount;
/** A response. 0 has no assignment, and the next 8 have one. */
export const fencedResponse: number = 1 + setCount;

/** In flight: nothing, a request or a response. */
const firstRequest = 1;
const firstResponse: number = firstRequest + fullRequest + setCount;

export const clientCount: number = 2 ** 15;

export const ownedBy = (client: number): number => client & 7;
export const wantedBy = (client: number): number => (client >> 3) & 7;
export const epochOf = (client: number): number => (client >> 6) & 3;
const reportOf = (client: number): number => (client >> 8) & 3;
const messageOf = (client: number): number => client >> 10;

const withOwned = (client: number, set: number): number => (client & ~7) | set;
const withWanted = (client: number, set: number): number => (client & ~(7 << 3)) | (set << 3);
const withReport = (client: number, report: number): number => (client & ~(3 << 8)) | (report << 8);
const withMessage = (client: number, message: number): number => (client & 1023) | (message << 10);

/** The client after the coordinator has changed the epoch of its member. */
export const withEpoch = (client: number, epoch: number): number => (client & ~(3 << 6)) | (epoch << 6);

/** The heartbeat in flight; undefined if there is none. */
export function requestOf(client: number): number | undefined {
  const message = messageOf(client);
  return message >= firstRequest && message < firstResponse ? message - firstRequest : undefined;
}

/** The response in flight; undefined if there is none. */
export function responseTo(client: number): number | undefined {
  const message = messageOf(client);
  return message >= firstResponse ? message - firstResponse : undefined;
}

/** Whether nothing is in flight. */
export const isIdle = (client: number): boolean => messageOf(client) === 0;

/** Whether the client still has to give up or take partitions. */
export const isChanging = (client: number): boolean => ownedBy(client) !== wantedBy(client);

/** Sends a heartbeat. A client outside of the group joins. */
export function sent(client: number): number {
  if (client === outside) return withMessage(client, firstRequest + fullRequest);
  const report = reportOf(client);
  const request = report === Report.nothing ? 0 : (report === Report.partitions ? 1 : fullRequest) + ownedBy(client);
  return withReport(withMessage(client, firstRequest + request), Report.nothing);
}

/** The coordinator has responded to the heartbeat. */
export const withResponse = (client: number, response: number): number => withMessage(client, firstResponse + response);

/** Receives the response in flight. */
export function received(client: number): number {
  const response = responseTo(client);
  if (response === undefined || response === fencedResponse) return outside;
  const member = withEpoch(withMessage(client, 0), Epoch.current);
  if (response === 0 || response - 1 === wantedBy(client)) return member;
  const assigned = withWanted(member, response - 1);
  return isChanging(assigned) ? assigned : mustReport(assigned);
}

/** The heartbeat or its response is lost. */
export const lost = (client: number): number =>
  epochOf(client) === 0 ? outside : withReport(withMessage(client, 0), Report.everything);

/** Gives up partitions, or takes new ones if there are none to give up. */
export function changed(client: number): number {
  const wanted = wantedBy(client);
  const kept = ownedBy(client) & wanted;
  const owned = kept === ownedBy(client) ? wanted : kept;
  return mustReport(withOwned(client, owned));
}

const mustReport = (client: number): number => withReport(client, Math.max(reportOf(client), Report.partitions));

/** The client with other names for the partitions. */
export function renamedClient(client: number, sets: readonly number[]): number {
  const renamed = withWanted(withOwned(client, sets[ownedBy(client)]!), sets[wantedBy(client)]!);
  const request = requestOf(client);
  if (request !== undefined) return withMessage(renamed, firstRequest + renamedMessage(request, sets));
  const response = responseTo(client);
  return response === undefined ? renamed : withResponse(renamed, renamedMessage(response, sets));
}

/** A request or a response with other names for the partitions. */
export function renamedMessage(message: number, sets: readonly number[]): number {
  if (message === 0) return 0;
  const set = (message - 1) % setCount;
  // A response that fences the client has no set.
  return message - set + (sets[set] ?? set);
}
