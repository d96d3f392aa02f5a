"""Guarded functions and entry functions."""
