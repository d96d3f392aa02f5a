package io.statehouse.statemachine.command;

/** A client request with a transaction id. It is applied once, and a retry gets the same reply. */
public sealed interface ClientCommand extends Command permits CommitTransaction, ResolveTransaction, SettingCommand {}
