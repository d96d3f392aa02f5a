"""The parts of `StatehouseSaver`."""
