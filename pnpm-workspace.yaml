# Node is a dependency (package `node`), so that every machine builds and tests with the same version.
nodeVersion: 26.15.1
pmOnFail: ignore
packages:
  - packages/*
  - apps/*
  - apps/examples/notes
  - "!apps/site"
  - scripts
  - scripts/node
# Core imports the client's wire formats, and the client's tests start real peers.
ignoreWorkspaceCycles: true
allowBuilds:
  # The `node` wrapper links the binary it brings; better-sqlite3 ships prebuilt binaries and must not compile.
  node: true
  better-sqlite3: false
  classic-level: false
  esbuild: false
  # A dependency of old y-websocket releases. Their server code is not used.
  leveldown: false
# The tools are dependencies of `scripts`, so that an install from git does not download them. Hoisting makes them
# available to every package. The same holds for the packages that only tests import.
publicHoistPattern:
  - "@arethetypeswrong/cli"
  - "@yarrow/acceptance"
  - "@yarrow/bench"
  - "@yarrow/browsers"
  - "@yarrow/testing"
  - knip
  - node
  - oxfmt
  - oxlint
  - oxlint-tsgolint
  - playwright-core
  - publint
  - vitest
catalog:
  "@aws-sdk/credential-provider-ini": 3.974.9
  "@aws-sdk/credential-provider-node": 3.973.9
  "@exodus/bytes": 1.16.0
  "@types/better-sqlite3": 9.6.0
  "@types/ws": 8.18.2
  asn1js: 4.1.0
  aws4fetch: 1.0.20
  better-sqlite3: 13.3.0
  chrono-node: 2.10.4
  classic-level: 3.0.0
  commander: 15.1.0
  csv-parse: 7.0.3
  csv-stringify: 6.9.0
  diff: 10.0.1
  fast-check: 5.0.1
  jose: 6.3.3
  lib0: ^0.2.121
  markdown-it: 15.3.0
  pino: 10.4.0
  prom-client: 15.1.3
  prosemirror-model: 1.26.0
  proxy-addr: 2.0.8
  string-width: 9.0.0
  ws: 8.23.4
  y-protocols: ^1.0.7
  y-websocket: 3.1.0
  yaml: 2.9.1
  # A range, as for lib0 and y-protocols, so that an application and Yarrow share one copy. Tests cover the oldest version.
  yjs: ^13.6.9
  zod: 4.7.4
overrides:
  # The server's own ranges install two incompatible copies of Yjs. These versions work together.
  "@y/websocket-server>@y/protocols": 1.0.6-1
  "@y/websocket-server>yjs": ^13.6.9
