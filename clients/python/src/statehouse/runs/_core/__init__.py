"""Runs and their steps: ownership, scopes, model calls and tool calls."""
