package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.FieldRules;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.state.KnownTimelines;
import org.jspecify.annotations.Nullable;

/**
 * Validates requests against the rules that do not depend on stored values. The API layer reports violations to
 * callers; every replica repeats the checks for whatever reaches the log.
 */
public final class RequestRules {
    private final Limits limits;

    public RequestRules(Limits limits) {
        this.limits = limits;
    }

    /** Returns the refusal for an invalid id, or null if it is valid. No reply can be stored under an invalid id. */
    public @Nullable Reply firstViolation(TxnId id) {
        FieldRules rules = new FieldRules(limits);
        rules.id("txn_id", id.value());
        return rules.violation();
    }

    /** Returns the refusal for the first rule that a setting violates, or null if it is valid. */
    public @Nullable Reply firstViolation(SettingCommand setting) {
        FieldRules rules = new FieldRules(limits);
        setting.check(rules);
        return rules.violation();
    }

    /** Validates a large value's reference without reading its parts. Returns the refusal, or null if it is valid. */
    public @Nullable Reply violation(LargeValue value) {
        FieldRules rules = new FieldRules(limits);
        check(value, rules);
        return rules.violation();
    }

    /** Returns the refusal for the first rule that a transaction violates, or null if it is valid. */
    public @Nullable Reply firstViolation(CommitTransaction commit, KnownTimelines timelines) {
        FieldRules rules = new FieldRules(limits);
        Limits most = commit.limits(limits);
        rules.atMost(
                "transactionOperationsMax",
                most.transactionOperationsMax(),
                commit.operations().size());
        rules.atMost("conditionsMax", most.conditionsMax(), commit.conditions().size());
        rules.atMost("readSetMax", most.readSetMax(), commit.readSet().size());
        rules.origin(commit.origin());
        if (rules.violation() != null) {
            return rules.violation();
        }
        long bytes = 0;
        long largeBytes = 0;
        for (KeyOperation operation : commit.operations()) {
            check(operation, timelines, rules);
            if (rules.violation() != null) {
                return rules.violation();
            }
            LargeValue large = operation.largeValue();
            largeBytes += large == null ? 0 : large.bytes();
            bytes += operation.valueBytes() + Sizes.of(operation.key());
        }
        rules.atMost("transactionBytesMax", most.transactionBytesMax(), bytes);
        rules.atMost("largeTransactionBytesMax", commit.largeBytesMax(limits), largeBytes);
        for (CommitCondition condition : commit.conditions()) {
            if (condition instanceof CommitCondition.AgentUnchangedSince since) {
                check(since.agent(), timelines, rules);
            } else {
                check(condition.key(), timelines, rules);
            }
        }
        for (RecordedRead read : commit.readSet()) {
            check(read.key(), timelines, rules);
        }
        return rules.violation();
    }

    private void check(KeyOperation operation, KnownTimelines timelines, FieldRules rules) {
        if (operation instanceof KeyOperation.DeletePrefix all && all.prefix().isEmpty()) {
            check(all.agent(), timelines, rules);
        } else {
            check(operation.key(), timelines, rules);
        }
        if (operation instanceof KeyOperation.Append append) {
            long itemBytes = Sizes.of(append.key().name()) + KeyOperation.Append.ITEM_NAME_BYTES;
            rules.atMost("keyBytesMax", limits.keyBytesMax(), itemBytes);
        }
        LargeValue large = operation.largeValue();
        if (large == null) {
            rules.atMost("valueBytesMax", limits.valueBytesMax(), operation.valueBytes());
        } else {
            check(large, rules);
        }
        switch (operation.lifetime()) {
            case Lifetime.Unbounded unbounded -> {}
            case Lifetime.Lasting lasting -> {
                rules.notNegative("ttl_ms", lasting.millis());
                rules.atMost("ttlMax", Limits.TTL_MAX.toMillis(), lasting.millis());
            }
            case Lifetime.Until until -> rules.notNegative("expires_ms", until.wallMillis());
        }
    }

    private void check(LargeValue value, FieldRules rules) {
        int partBytes = limits.partBytes();
        long parts = LargeValue.partsOf(value.bytes(), partBytes);
        int given = value.parts().size();
        rules.atMost("largeValueBytesMax", limits.largeValueBytesMax(), value.bytes());
        rules.require(value.bytes() > 0, "parts", "the value is empty");
        rules.require(
                parts == given,
                "parts",
                value.bytes() + " bytes are " + parts + " parts of " + partBytes + ", not " + given);
    }

    private void check(Key key, KnownTimelines timelines, FieldRules rules) {
        check(key.agent(), timelines, rules);
        rules.text("key", key.name(), "keyBytesMax", limits.keyBytesMax());
    }

    private static void check(Agent agent, KnownTimelines timelines, FieldRules rules) {
        TimelineId timeline = agent.timeline();
        if (!timeline.equals(TimelineId.MAIN) && !timelines.exists(timeline, agent.namespace())) {
            rules.require(false, "timeline", "there is no timeline " + timeline.id());
        }
        rules.id("namespace", agent.namespace());
        rules.id("agent_id", agent.id());
    }
}
