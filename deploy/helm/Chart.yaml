apiVersion: v2
name: shoal
description: A cluster of Shoal, an actor runtime for stateful Kafka consumers
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
