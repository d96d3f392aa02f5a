package io.statehouse.statemachine.command;

/** Advances log time, so that retention deletes old history even when no client writes. */
public record RetainDue() implements SystemCommand {}
