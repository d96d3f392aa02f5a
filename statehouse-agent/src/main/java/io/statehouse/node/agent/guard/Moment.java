package io.statehouse.node.agent.guard;

/** A position in a session's events, and the attempt that was at work there. */
record Moment(String run, long attempt, long sequence) {}
