"""The Python workers. They run on the current and on the released clients, and so use only the public API of both."""
