# What every change must pass: ./dev test, ./dev test --gate and ./dev lint.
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
