/** A part of the cluster or an application that depends on a topic. Consumer groups and plain producers are not included. */
export interface TopicUse {
  readonly topic: string;
  readonly kind: 'queue' | 'schedule' | 'keyIndex' | 'link' | 'streams' | 'connector';
  /** Empty for the key index, and if the user may not see the name. */
  readonly name: string;
  /** An owner decides on the records and configs, as an application does for its changelog. A queue `writes` its dead letters. */
  readonly role: 'reads' | 'writes' | 'owns';
}

export interface TopicUses {
  readonly uses: readonly TopicUse[];
  /** Why some uses may be missing. */
  readonly incompleteBecause: string | undefined;
}

/** All topics of one stream application or connector. */
export interface UseDeclaration {
  readonly kind: 'streams' | 'connector';
  /** The id of the application, or `GROUP/NAME` of the connector. */
  readonly name: string;
  readonly topics: readonly Pick<TopicUse, 'topic' | 'role'>[];
}
