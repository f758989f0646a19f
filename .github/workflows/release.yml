name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  files:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # Programs that are built on a newer system may not start on Debian 12.
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: taiki-e/install-action@v2
        with:
          tool: mdbook@0.5.2
      - run: git config --global --add safe.directory "$PWD"
      - run: apt-get update && apt-get install --yes --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross python3 qemu-user
      - run: rustup target add aarch64-unknown-linux-gnu && rustup component add llvm-tools
      - run: tests/scripts/lint rustdoc
      - run: packaging/release --pgo --tag "$GITHUB_REF_NAME"
        env:
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
      - uses: actions/upload-artifact@v5
        with:
          name: release
          path: target/dist

  earlier-releases:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: rust:1.95-bookworm
      # Tests make networks and mount disks, and leave the processes of killed nodes to be reaped.
      options: --privileged --init
    env:
      NAMINGO_EXPECTED_SKIPS: tests/expected-skips/github-release.txt
    steps:
      - uses: actions/checkout@v5
        with:
          # The earlier releases are built from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-nextest
      - run: git config --global --add safe.directory "$PWD"
      - run: apt-get update && apt-get install --yes --no-install-recommends iproute2
      - run: tests/scripts/build-old-version "$(grep -rhoP 'const LAST_RELEASE.*"\K[0-9.]+' tests/src)"
      - run: tests/scripts/build-old-version 0.8.0
      - run: >-
          tests/run --test system -- mixed_cluster:: old_level last_release
          a_restored_cluster_upgrades voters_get_a_lost_or_damaged a_full_disk_stops_acknowledging

  full-size:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    env:
      NAMINGO_EXPECTED_SKIPS: tests/expected-skips/github-ci.txt
      NAMINGO_REQUIRE_PROGRAMS: "1"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny@0.19.0,cargo-nextest
      - run: git config --global --add safe.directory "$PWD"
      - run: tests/install --yes
      - run: tests/run --full-size

  image:
    needs: files
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v6
        with:
          name: release
      - run: tar --extract --strip-components 1 --file namingo-*-linux-${{ matrix.architecture }}.tar.gz
      - run: docker build --tag namingo --file packaging/Containerfile bin
      - run: docker run --rm namingo --version

  compose-guide:
    needs: files
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          name: release
      - run: sudo apt-get update && sudo apt-get install --yes bind9-dnsutils buildah debian-archive-keyring mmdebstrap python3-yaml
      - run: sudo packaging/try-image namingo-*-linux-amd64.tar.gz

  draft:
    needs: [image, compose-guide, earlier-releases, full-size]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v6
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'Read CHANGELOG.md before you upgrade.' ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
