apiVersion: v2
name: weir
description: A cluster of Weir, a stream processing runtime.
type: application
version: 0.22.0
appVersion: 0.22.0
kubeVersion: ">=1.25.0-0"
