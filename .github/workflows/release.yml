# Builds the release artifacts for every platform and attaches them to the run. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  package:
    strategy:
      fail-fast: false
      matrix:
        include:
          # One job also builds the packages that are the same on every platform.
          - { platform: linux-x64, runner: ubuntu-24.04, everything: true }
          # This runner has no Chrome. The dashboard's files are the same on every platform, and the other jobs render them.
          - { platform: linux-arm64, runner: ubuntu-24.04-arm, browser: none }
          - { platform: darwin-x64, runner: macos-15-intel }
          - { platform: darwin-arm64, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # A test installs from this checkout's Git URL, and uv cannot fetch from a shallow repository.
          fetch-depth: 0
      # Temurin's runtime works with old versions of glibc.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@v5
        with:
          python-version: "3.14"
      - uses: actions/setup-node@v4
        with:
          node-version: "26"
      - if: matrix.everything
        run: ./scripts/package --release target/release
      - if: ${{ !matrix.everything }}
        run: ./scripts/package --programs target/release && ./scripts/package --release --local target/release
      - name: Install the packages and run the README's examples
        run: ./scripts/check-python --tests clients/python -- -m long tests/test_local_install.py
        env:
          STATEHOUSE_TEST_PACKAGES: ${{ github.workspace }}/target/release
          STATEHOUSE_TEST_BROWSER: ${{ matrix.browser }}
      - uses: actions/upload-artifact@v4
        with:
          name: statehouse-${{ matrix.platform }}
          if-no-files-found: error
          path: |
            target/release/*.tar.gz*
            target/release/*.tgz
            target/release/*.whl
