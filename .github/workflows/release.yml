# Publishes a version when its tag is pushed. docs/internals/releasing.md lists what must be set up first.
# Each registry has its own job, so that a failed one can be run again without repeating the others.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  names:
    runs-on: ubuntu-24.04
    outputs:
      version: ${{ steps.names.outputs.version }}
      registry: ${{ steps.names.outputs.registry }}
      channel: ${{ steps.names.outputs.channel }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: names
        run: |
          version=$(node --print 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag $GITHUB_REF_NAME does not match version $version in package.json." >&2
            exit 1
          fi
          case "$version" in *-*) channel=next ;; *) channel=latest ;; esac
          {
            echo "version=$version"
            echo "registry=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
            echo "channel=$channel"
          } >>"$GITHUB_OUTPUT"

  test:
    needs: names
    uses: ./.github/workflows/ci.yml

  all-tests:
    needs: names
    uses: ./.github/workflows/all-tests.yml

  build:
    needs: [names, test, all-tests]
    runs-on: ubuntu-24.04
    env:
      REGISTRY: ${{ needs.names.outputs.registry }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: azure/setup-helm@v5
      # npm accepts provenance only for a package that names the repository in which it was built.
      - run: |
          for folder in . packages/client; do
            (cd "$folder" && npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git")
          done
      - run: npm run release -- --image "$REGISTRY/yarrow"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: dist/release
          if-no-files-found: error

  image:
    needs: [names, build]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      packages: write
    env:
      VERSION: ${{ needs.names.outputs.version }}
      CHANNEL: ${{ needs.names.outputs.channel }}
      IMAGE: ${{ needs.names.outputs.registry }}/yarrow
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - run: >-
          docker buildx build --push --platform linux/amd64,linux/arm64
          --tag "$IMAGE:$VERSION" --tag "$IMAGE:$CHANNEL"
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          - <"yarrow-image-context-$VERSION.tar.gz"

  chart:
    # The chart refers to the image.
    needs: [names, image]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      packages: write
    env:
      VERSION: ${{ needs.names.outputs.version }}
      REGISTRY: ${{ needs.names.outputs.registry }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: azure/setup-helm@v5
      - env:
          TOKEN: ${{ secrets.GITHUB_TOKEN }}
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm push "yarrow-$VERSION.tgz" "oci://$REGISTRY/charts"

  npm:
    needs: [names, build]
    strategy:
      fail-fast: false
      matrix:
        package: [core, client]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      # For trusted publishing and the provenance statement. Node.js 26 comes with an npm that supports both.
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - env:
          VERSION: ${{ needs.names.outputs.version }}
          CHANNEL: ${{ needs.names.outputs.channel }}
          PACKAGE: ${{ matrix.package }}
        run: npm publish "./yarrow-$PACKAGE-$VERSION.tgz" --provenance --access public --tag "$CHANNEL"

  github:
    # The release announces the version, so it comes last. It also publishes the Debian packages.
    needs: [names, chart, npm]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          PRERELEASE: ${{ needs.names.outputs.channel == 'next' }}
        run: >-
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --prerelease="$PRERELEASE"
          --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."

  site:
    needs: [names, github]
    if: needs.names.outputs.channel == 'latest' && vars.PUBLISH_SITE == 'true'
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - id: pages
        uses: actions/configure-pages@v5
      - env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}
        run: npm --prefix apps/site run build
      - uses: actions/upload-pages-artifact@v4
        with:
          path: apps/site/dist

  pages:
    # A job of its own, so that the site's build tools get no right to publish.
    needs: site
    runs-on: ubuntu-24.04
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v4
