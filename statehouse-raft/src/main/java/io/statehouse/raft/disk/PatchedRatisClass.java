package io.statehouse.raft.disk;

/** Marks a Ratis class that was compiled with our patch, so that startup can tell it from the original. */
public interface PatchedRatisClass {}
