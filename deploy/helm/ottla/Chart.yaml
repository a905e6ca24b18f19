apiVersion: v2
name: ottla
description: A publish-subscribe commit log that every Kafka client can speak to
version: 0.9.0
appVersion: 0.9.0
# Node ids come from the label apps.kubernetes.io/pod-index.
kubeVersion: '>=1.28.0-0'
