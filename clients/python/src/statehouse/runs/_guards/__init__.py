"""Guards, and the identity of a guarded call in the tool ledger."""
