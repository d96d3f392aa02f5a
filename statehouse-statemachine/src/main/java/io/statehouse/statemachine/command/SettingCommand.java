package io.statehouse.statemachine.command;

/** An administrative request: it changes a setting, a token or a timeline, or starts an erasure. */
public sealed interface SettingCommand extends ClientCommand
        permits SetRetention,
                SetQuota,
                SetHorizon,
                ResumeDeletion,
                ReleaseNewRuns,
                CreateToken,
                RevokeToken,
                CreateTimeline,
                DeleteTimeline,
                Erase {
    /** Validates the command's fields. The order of the checks determines which violation is reported. */
    void check(FieldRules rules);
}
