# Publishes a release when a tag such as v1.2.3 is pushed. See "Releases" in CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # Runs the build scripts of dependencies, so it has neither secrets nor write access.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - name: Check that the tag names this version
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -Fx "version = \"$version\"" Cargo.toml
          grep -Fx "appVersion: \"$version\"" deploy/helm/Chart.yaml
          grep -F "## $version (" CHANGELOG.md

      - uses: mamba-org/setup-micromamba@v2
      - name: Install the tools
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy buildah ca-certificates tzdata
          rustup toolchain install

      - run: deploy/release packages

      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: packages

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      - run: sha256sum --check SHA256SUMS
        working-directory: packages

      - name: Push the image
        if: vars.IMAGE_REPOSITORY != ''
        env:
          IMAGE: ${{ vars.IMAGE_REPOSITORY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          version=${GITHUB_REF_NAME#v}
          skopeo login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}" \
            <<<"$REGISTRY_PASSWORD"
          skopeo copy "docker-archive:packages/watchfire-$version-x86_64-image.tar" \
            "docker://$IMAGE:$version"

      - name: Create the release, with its section of the changelog
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          files=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          awk -v version="$version" '/^## / { inside = $2 == version; next } inside' CHANGELOG.md |
            sed "s|](|]($files/|g" > notes.md
          gh release create "$GITHUB_REF_NAME" packages/* --verify-tag \
            --title "Watchfire $version" --notes-file notes.md
