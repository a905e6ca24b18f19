/** Formats the server-sent events that a client gets while it follows a key, and parses their ids. */
import { HttpError } from '@ottla/http-guards';

/** Where a reader continues. `lifeId` names the topic's incarnation. A key that has no record yet has no partition. */
export interface Cursor {
  readonly lifeId: string;
  readonly partition: number | undefined;
  /** The lowest offset that the reader still needs. Undefined: the first one that is stored. */
  readonly offset: number | undefined;
}

export function cursorText({ lifeId, partition, offset }: Cursor): string {
  return partition === undefined || offset === undefined ? `${lifeId}.` : `${lifeId}.${partition}:${offset}`;
}

export function cursorOf(text: string): Cursor {
  const [, lifeId, partition, offset] = /^([\w-]{1,64})\.(?:(\d{1,9}):(\d{1,15}))?$/.exec(text.trim()) ?? [];
  if (lifeId === undefined)
    throw new HttpError(400, 'the cursor is not the id of an event of a key; pass a position as the parameter after');
  return partition === undefined
    ? { lifeId, partition, offset: undefined }
    : { lifeId, partition: Number(partition), offset: Number(offset) };
}

/** Formats one event. The event of a record has no `name`. An event without `data` is a keep-alive, which only moves the cursor. */
export function eventText(cursor: Cursor | undefined, name?: 'live' | 'deleted' | 'failure', data?: object): string {
  const lines =
    (name === undefined ? '' : `event: ${name}\n`) +
    (cursor === undefined ? '' : `id: ${cursorText(cursor)}\n`) +
    (data === undefined ? '' : `data: ${JSON.stringify(data)}\n`);
  return lines === '' ? ':\n\n' : `${lines}\n`;
}

export const isRetriable = ({ status }: HttpError): boolean => status >= 500 || status === 429;

export function failureText(failure: HttpError, cursor?: Cursor): string {
  return eventText(cursor, 'failure', { error: failure.message, code: failure.code, retriable: isRetriable(failure) });
}

export const tokenExpired = (): HttpError =>
  new HttpError(401, 'the token has expired; get a new one, and continue with the last id', { code: 'TOKEN_EXPIRED' });

export const topicDeleted = (topic: string): HttpError =>
  new HttpError(
    409,
    `topic ${topic} was deleted or restored, so its tokens and later positions are invalid; if it exists again, begin without them`,
    { code: 'UNKNOWN_TOPIC_ID' },
  );

export const outOfRange = (message: string): HttpError => new HttpError(409, message, { code: 'OFFSET_OUT_OF_RANGE' });
