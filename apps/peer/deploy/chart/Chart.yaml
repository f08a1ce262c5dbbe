apiVersion: v2
name: yarrow
description: A self-hosted Yjs server with multi-master replication
type: application
version: 0.17.0
appVersion: 0.17.0
# The pods use the `sleep` action of preStop hooks, which is on by default since 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [yjs, crdt, collaboration]
