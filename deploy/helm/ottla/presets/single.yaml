# One node, for development. Its data survives restarts; there is no second copy.
broker: { replicas: 1 }
metadata: { initialVoters: 1 }
