name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: rust:1.95-bookworm
      # Tests make networks and mount disks, and leave the processes of killed nodes to be reaped.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny,cargo-nextest,mdbook@0.5.2
      - run: git config --global --add safe.directory "$PWD"
      - run: rustup component add clippy rustfmt
      # This clone has no ../shared, so the tests with outside data are skipped.
      - run: .ci/run
