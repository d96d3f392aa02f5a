package io.statehouse.statemachine.command;

/** Advances log time, so that keys expire even when no client writes. */
public record ExpireDue() implements SystemCommand {}
