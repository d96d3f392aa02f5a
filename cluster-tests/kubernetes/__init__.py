"""Tests of the Helm chart. `scripts/kubernetes` runs them."""
