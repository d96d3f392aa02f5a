"""A session's events: the indexed log, and the journal that writes it."""
