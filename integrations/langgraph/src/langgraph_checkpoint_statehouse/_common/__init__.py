"""Helpers that the saver, the store and recorded runs share."""
