# Runs each job of ./scripts/nightly with a fresh seed. A failed job's artifact has its seed in failed.txt.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The matrix comes from the job table, so a new job needs no change here.
  jobs:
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
          matrix="$(./scripts/nightly --matrix)"
          echo "matrix=$matrix" >>"$GITHUB_OUTPUT"

  run:
    name: ${{ matrix.job }}
    needs: jobs
    strategy:
      fail-fast: false
      matrix: ${{ fromJSON(needs.jobs.outputs.matrix) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 100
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
          # The bank test builds the released clients from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # .ci/run installs Python, SeaweedFS and rclone with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      # A step that times out fails, so its seed is still uploaded.
      - run: .ci/run --nightly "$JOB"
        timeout-minutes: 90
        env:
          JOB: ${{ matrix.job }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: nightly-${{ matrix.job }}
          path: |
            target/nightly
            target/surefire-reports
            */target/surefire-reports
            integrations/*/target/surefire-reports
            cluster-tests/target/chaos/*/*.*
