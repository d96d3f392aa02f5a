"""The prices of model calls, and their charges to the budgets."""
