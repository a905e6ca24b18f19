/** The registry client, serializers and typed topics. */
export {};
