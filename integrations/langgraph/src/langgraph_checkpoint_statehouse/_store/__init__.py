"""The parts of `StatehouseStore`."""
