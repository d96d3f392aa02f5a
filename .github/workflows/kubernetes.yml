# The shard `kubernetes`. It runs on the machine itself, because kind needs its Docker engine.
name: Kubernetes

on:
  push:
    branches: [main]
  pull_request:
    paths:
      - .github/workflows/kubernetes.yml
      - Dockerfile
      - cluster-tests/**/kubernetes/**
      - docs/kubernetes.md
      - packaging/helm/**
      - scripts/**
      - statehouse-*/src/main/**
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # One scenario builds release 0.3.0 from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@v5
        with:
          python-version: "3.14"
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - uses: helm/kind-action@v1
        with:
          install_only: true
      - name: Allow enough file watches for six Kubernetes nodes
        run: sudo sysctl fs.inotify.max_user_instances=1024 fs.inotify.max_user_watches=524288
      - run: ./scripts/test --shard kubernetes
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-kubernetes
          path: target/kubernetes/logs
