"""A support desk whose agent can refund orders."""
