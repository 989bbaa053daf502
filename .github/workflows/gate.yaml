# What every change must pass: .ci/run, and ASan on a second machine.
name: gate
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    uses: ./.github/workflows/run.yaml
    with:
      command: .ci/run
      cache: gate

  asan:
    uses: ./.github/workflows/run.yaml
    with:
      command: ./dev test --suite asan
      cache: asan
