# Three nodes for the metadata, and brokers with their zones as racks. The number of brokers can change.
metadata: { dedicated: true }
zones: { enabled: true }
broker:
  storage: { size: 200Gi }
  resources:
    requests: { cpu: '1' }
    limits: { memory: 4Gi }
