# One node, for development. Its data survives restarts; there is no second copy. With three replicas, it grows into a cluster.
broker: { replicas: 1 }
metadata: { initialVoters: 1 }
