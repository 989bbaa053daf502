# Builds and tests the files of a tag without any cache, and attaches them to a draft release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  full:
    uses: ./.github/workflows/run.yaml
    with:
      command: ./dev test --full

  files:
    uses: ./.github/workflows/run.yaml
    with:
      command: |
        ./dev release "$GITHUB_REF_NAME"
        SHOAL_ARTIFACTS=build/artifacts ./dev test --long ^package
      micromamba: true

  draft:
    needs: [full, files]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - run: |
          sha256sum --check ./*.sha256
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." shoal*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
