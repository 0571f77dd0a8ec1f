# Runs .ci/run, which installs the other programs that it needs. See docs/internals/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # .ci/install-programs needs Debian and root.
      image: node:26-bookworm
      # The tests kill processes, which something must reap. The scenario `full-disk` mounts a file system.
      options: --init --privileged --shm-size 1g
    steps:
      - uses: actions/checkout@v7
        with:
          # The scenarios build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache-dependency-path: test/scenarios/ibc/go/go.sum
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run
