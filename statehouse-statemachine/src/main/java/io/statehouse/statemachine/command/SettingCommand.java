package io.statehouse.statemachine.command;

/** An administrative request: it changes a setting, a token or a timeline, or starts an erasure. */
public sealed interface SettingCommand extends ClientCommand
        permits SetRetention, SetQuota, CreateToken, RevokeToken, CreateTimeline, DeleteTimeline, Erase {
    /** States what its fields must be like, in the order in which they are judged. */
    void check(FieldRules rules);
}
