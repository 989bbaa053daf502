# Builds and tests the files of a tag without any cache, and then signs and publishes them.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  full:
    strategy:
      matrix:
        system: ["debian:12", "debian:13", "ubuntu:24.04"]
    uses: ./.github/workflows/run.yaml
    with:
      command: ./dev test --full
      system: ${{ matrix.system }}

  files:
    uses: ./.github/workflows/run.yaml
    with:
      command: |
        ./dev release "$GITHUB_REF_NAME"
        SHOAL_ARTIFACTS=build/artifacts ./dev test --long ^package
      micromamba: true

  publish:
    needs: [full, files]
    runs-on: ubuntu-24.04
    environment: release  # which PyPI knows as a trusted publisher
    permissions:
      contents: write
      packages: write
      id-token: write  # for cosign's certificate, and for PyPI
    defaults:
      run:
        shell: bash -el {0}  # activates the environment of micromamba
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
          path: files
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: publish
          create-args: cosign=3.0.4 kubernetes-helm=4.2.0 skopeo=1.22.0 twine=6.2.0
          condarc: "channels: [conda-forge]"
      - run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          deploy/package/publish.sh files "ghcr.io/$GITHUB_REPOSITORY_OWNER"
        env:
          GH_TOKEN: ${{ github.token }}
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." files/*
        env:
          GH_TOKEN: ${{ github.token }}
