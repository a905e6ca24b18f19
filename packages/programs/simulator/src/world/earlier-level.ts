import { type MetadataPlanner, type MetadataRecord, plan } from '@ottla/metadata-core';

/** Bootstraps a cluster as a version without bootstrap ids did. */
export function plannerAtLevel(metadataLevel: number): MetadataPlanner {
  const atLevel = (record: MetadataRecord): MetadataRecord => {
    if (record.kind !== 'clusterInitialised') return record;
    const { bootstrapId: _, ...earlier } = record;
    return { ...earlier, metadataLevel };
  };
  return (image, command, context) => {
    const { records, reply } = plan(image, command, context);
    return { records: records.map(atLevel), reply };
  };
}
