"""Recordings and their reruns, which plug into the core through `ActiveRerun`."""
