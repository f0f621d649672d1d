# Runs each part of .ci/release. This workflow has been checked with actionlint, but has never run on GitHub.
name: Release parts

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  part:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: [nodes, processes, network, upgrades, publishing, planted, search]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrades build earlier releases from the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - if: matrix.part == 'network'
        name: Let users make namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/release ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}-reports
          path: |
            **/target/*-reports
            **/target/node-simulation
            **/target/process-tests/**/*.log
