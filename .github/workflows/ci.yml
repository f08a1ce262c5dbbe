# The gate, and the smoke test on other systems. all-tests.yml runs every test.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The tests with the previous release build it from the history.
          fetch-depth: 0
      # The checkout belongs to the runner's user, and the tests run git in it as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-results-gate
          path: test-results
          overwrite: true

  smoke:
    name: smoke test on ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Packing here also tests the build on this system.
      - run: npm pack
      - run: node apps/acceptance/install/smoke.ts yarrow-core-*.tgz
        shell: bash
