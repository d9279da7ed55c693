apiVersion: v2
name: weir
description: A cluster of Weir, a stream processing runtime.
type: application
version: 0.21.0
appVersion: 0.21.0
kubeVersion: ">=1.25.0-0"
