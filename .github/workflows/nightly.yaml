# The larger tiers of tests/README.md.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: "debian:12", runner: ubuntu-24.04}
          - {system: "debian:12", runner: ubuntu-24.04-arm}
          - {system: "debian:13", runner: ubuntu-24.04}
          - {system: "ubuntu:24.04", runner: ubuntu-24.04}
    uses: ./.github/workflows/run.yaml
    with:
      command: ./dev test --full
      system: ${{ matrix.system }}
      runner: ${{ matrix.runner }}
      cache: full

  # The tree that newcomers and the edit loop use. The gate tests only the release build.
  unoptimized:
    uses: ./.github/workflows/run.yaml
    with:
      command: |
        ./dev test
        ./dev test '^tests/(unit|kafka-mock)/|^corpus\.'

  lint:
    uses: ./.github/workflows/run.yaml
    with:
      command: ./dev lint
      system: "debian:13"

  long:
    uses: ./.github/workflows/run.yaml
    with:
      # The simulators get new seeds every night.
      command: SHOAL_SIM_BATCH=${{ github.run_number }} ./dev test --long
      cache: long
      micromamba: true
