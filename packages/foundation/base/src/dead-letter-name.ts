/** The console has a generated copy of this file, so it imports nothing. */

/** The default topic for the dead letters of a queue. A group's name may be longer than a topic's, and have other characters. */
export function deadLetterTopicOf(group: string): string {
  return `dlq.${group.replace(/[^\w.-]/g, '-')}`.slice(0, 249);
}

/** The topic in which a queue with steps has the journals of its jobs. */
export function journalTopicOf(queue: string): string {
  return `${queue}.steps`;
}
