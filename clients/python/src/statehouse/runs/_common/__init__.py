"""Messages, digests, masking and small helpers that every feature of runs uses."""
