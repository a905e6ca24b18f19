# Publishes a tag such as v1.2.3: both packages, the image and the chart. The repository must be public, for the provenance. It needs:
# - the variables NPM_REGISTRY (a URL) and IMAGE_REPOSITORY (HOST/PATH);
# - this workflow and the environment `release` as the trusted publisher of both packages. CONTRIBUTING.md describes their first publication;
# - the secrets REGISTRY_USER and REGISTRY_TOKEN in that environment, unless the image goes to GitHub's own registry;
# - with an image on Docker Hub, which has no nested paths: the variable CHART_REPOSITORY (HOST/PATH), in another namespace there or in GitHub's registry.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read
  actions: read

concurrency: release

env:
  NPM_REGISTRY: ${{ vars.NPM_REGISTRY }}
  IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}
  CHART_REPOSITORY: ${{ vars.CHART_REPOSITORY || format('{0}/charts', vars.IMAGE_REPOSITORY) }}

jobs:
  build:
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - run: echo "${NPM_REGISTRY:?set this variable of the repository}" "${IMAGE_REPOSITORY:?set this variable of the repository}"
      - name: CI has passed for the commit
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh run list --repo "$GITHUB_REPOSITORY" --workflow ci.yml --commit "$GITHUB_SHA" --status success --json url --jq '.[].url' | grep .
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: azure/setup-helm@v5
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: The commit has the version of the tag
        run: |
          npm run release -- "$GITHUB_REF_NAME" --only-version
          git diff --exit-code
      - uses: helm/kind-action@v1
        with:
          config: test-e2e/deploy/kubernetes/cluster/kind.yaml
          kubeconfig: ${{ runner.temp }}/kubeconfig
      - name: Build and check
        # As in CI, the suite that installs the chart runs as root.
        # The builder's own attestations would make each image a list, which the list for both processors cannot contain.
        run: |
          npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          sudo env "PATH=$PATH" BUILDX_NO_DEFAULT_ATTESTATIONS=1 "OTTLA_E2E_KUBECONFIG=$RUNNER_TEMP/kubeconfig" \
            npm run release -- --out "$RUNNER_TEMP/release" --repository "$IMAGE_REPOSITORY"
          sudo chown -R "$USER" "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  # Only this job can publish, and it installs no dependency.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          # Its npm exchanges the identity of this job for a token, which needs npm 11.5.1.
          node-version: 26
      - uses: azure/setup-helm@v5
      - uses: actions/download-artifact@v8
        with:
          path: ${{ runner.temp }}/release
      - id: publish
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          images=${IMAGE_REPOSITORY%%/*} charts=${CHART_REPOSITORY%%/*}
          docker login "$images" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          if [ "$charts" != "$images" ]; then
            REGISTRY_USER=$GITHUB_ACTOR REGISTRY_TOKEN=$GH_TOKEN
            docker login "$charts" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          fi
          helm registry login "$charts" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          node scripts/publish.mjs --npm-registry "$NPM_REGISTRY" --charts "$CHART_REPOSITORY" --provenance \
            "$RUNNER_TEMP"/release/{amd64,arm64} >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ vars.IMAGE_REPOSITORY }}
          subject-digest: ${{ steps.publish.outputs.image }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ env.CHART_REPOSITORY }}/ottla
          subject-digest: ${{ steps.publish.outputs.chart }}
          push-to-registry: true
