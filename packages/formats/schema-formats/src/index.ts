/** Avro, JSON Schema and Protobuf: parsing, canonical forms, compatibility and codecs. */
export {};
