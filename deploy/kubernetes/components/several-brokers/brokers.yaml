# The number of brokers in each pod, from 1 to 8.
- { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: OTTLA_BROKERS, value: '2' } }
# For the whole pod. Each broker needs at least one core and 1 GiB.
- op: replace
  path: /spec/template/spec/containers/0/resources
  value: { requests: { cpu: '2', memory: 4Gi }, limits: { memory: 4Gi } }
# The first broker stops after the others.
- { op: replace, path: /spec/template/spec/terminationGracePeriodSeconds, value: 60 }
