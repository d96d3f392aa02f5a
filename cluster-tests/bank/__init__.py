"""The bank test: real agents pay through guards while workers and nodes fail. See README.md."""
