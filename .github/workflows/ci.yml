name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The matrix comes from the shard table, so a new shard needs no change here.
  shards:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      matrix: ${{ steps.table.outputs.matrix }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-python@v5
        with:
          python-version-file: .python-version
      - id: table
        run: |
          matrix="$(python3 cluster-tests/shards/shards.py --matrix)"
          echo "matrix=$matrix" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.shard }}
    needs: shards
    strategy:
      fail-fast: false
      matrix: ${{ fromJSON(needs.shards.outputs.matrix) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs its tools as root, and the fault tests mount disks and create network namespaces.
    container:
      image: debian:13
      options: --privileged --init
    steps:
      # Without Git, the checkout is a plain archive.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The upgrade tests build the last release from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # .ci/run installs Python, SeaweedFS and rclone with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/run "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ matrix.shard }}
          path: |
            target/test.log*
            target/surefire-reports
            */target/surefire-reports
            integrations/*/target/surefire-reports
            cluster-tests/target/clusters/**/*.log
            cluster-tests/target/chaos/*/*.*
