apiVersion: v2
name: ottla
description: A Kafka-compatible event log and job queue, written in TypeScript
version: 0.11.0
appVersion: 0.11.0
# Node ids come from the label apps.kubernetes.io/pod-index.
kubeVersion: '>=1.28.0-0'
