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

env:
  NAMINGO_EXPECTED_SKIPS: tests/expected-skips/github-ci.txt

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: rustup component add clippy rustfmt
      - uses: Swatinem/rust-cache@v2
      - run: tests/run --lint
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny@0.19.0,mdbook@0.5.2
      - run: apt-get update && apt-get install --yes --no-install-recommends python3-venv shellcheck
      - run: python3 -m venv tests/.venv
      - run: grep -oE '^(mypy|ruff)==[^ ]*' tests/clients/requirements.txt | xargs tests/.venv/bin/pip install
      - run: |
          tests/scripts/lint scripts site dependencies 2>&1 | tee "$RUNNER_TEMP/lint.log"
          tests/scripts/check-skips "$NAMINGO_EXPECTED_SKIPS" <"$RUNNER_TEMP/lint.log"
        # With this, a failure before the pipe counts too.
        shell: bash
      - uses: docker://rhysd/actionlint:1.7.12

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
      - run: git config --global --add safe.directory "$PWD"
      - uses: Swatinem/rust-cache@v2
        with:
          cache-on-failure: true
      # tests/install would compile cargo-deny otherwise.
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny@0.19.0,cargo-nextest
      # This clone has no ../shared. tests/install downloads the schemas of EPP; tests of other outside data are skipped.
      - run: .ci/run
        env:
          NAMINGO_LINT: "0"
