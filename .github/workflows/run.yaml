# Runs a command in a checkout on a bare system. The other workflows call this one.
name: run
on:
  workflow_call:
    inputs:
      command: {type: string, required: true}
      system: {type: string, default: "debian:12"}
      runner: {type: string, default: ubuntu-24.04}
      cache: {type: string, default: "", description: The name of a compiler cache; by default none is kept}
      micromamba: {type: boolean, default: false, description: For tests/package and tests/kubernetes}
permissions:
  contents: read

jobs:
  run:
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 360
    container:
      image: ${{ inputs.system }}
      # The tests create namespaces and mounts, and expect orphaned processes to be reaped.
      options: --privileged --init
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - name: Prepare the system
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates git zstd
          # The sanitizers of clang 14 crash at random with the runner's 32 bits of address randomization.
          echo 28 >/proc/sys/vm/mmap_rnd_bits
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0  # tests/compat builds the previous release
      - if: inputs.micromamba
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: inputs.cache
        uses: actions/cache@v5
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ${{ inputs.cache }}-${{ inputs.system }}-${{ runner.arch }}-${{ github.sha }}
          restore-keys: ${{ inputs.cache }}-${{ inputs.system }}-${{ runner.arch }}-
      - run: ${{ inputs.command }}
      - uses: actions/upload-artifact@v6
        with:
          name: release-${{ runner.arch }}
          path: build/artifacts
          if-no-files-found: ignore
