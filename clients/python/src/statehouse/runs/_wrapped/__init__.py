"""Records the model calls of a provider's own client."""
