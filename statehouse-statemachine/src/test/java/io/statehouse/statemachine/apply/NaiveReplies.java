package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.CommitRanges;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which transaction ids have a reply, and what a repetition is answered, as simply as possible. */
final class NaiveReplies {
    private record Kept(@Nullable Command asked, long wallMillis, Reply reply) {}

    private final Map<TxnId, Kept> kept = new HashMap<>();
    private final Map<TxnId, Kept> committed = new HashMap<>();
    private final Set<TxnId> withoutRequest = new HashSet<>();
    private final Limits limits;
    private final List<CommittedTransaction> commits;
    private long logMillis;
    private int level = FeatureLevel.FIRST;

    /** The times of ids that the store refuses because of its horizon. */
    CommitRanges refusedTimes = CommitRanges.NONE;

    NaiveReplies(Limits limits, List<CommittedTransaction> commits) {
        this.limits = limits;
        this.commits = commits;
    }

    void setLogTime(long millis) {
        logMillis = millis;
    }

    int level() {
        return level;
    }

    /** After an erasure, the reply to a commit answers any request under its id. */
    void forgetRequest(CommittedTransaction commit) {
        Kept known = kept.get(commit.txnId());
        if (known != null
                && known.reply() instanceof Reply.Committed reply
                && reply.commitTs().equals(commit.commitTs())) {
            kept.put(commit.txnId(), new Kept(null, known.wallMillis(), reply));
            withoutRequest.add(commit.txnId());
        }
    }

    boolean hasForgottenRequest(TxnId id) {
        return withoutRequest.contains(id);
    }

    void raise(int to) {
        level = Math.max(level, to);
    }

    @Nullable
    Reply fate(TxnId id) {
        Kept known = known(id);
        return known == null ? null : again(known.reply());
    }

    /** The answer to a command whose id was used before; null when it is new. */
    @Nullable
    Reply repeated(Command command) {
        Kept known = known(command.txnId());
        if (known == null) {
            return forgotten(command);
        }
        return isOther(command, known) ? new Reply.IdReused() : again(known.reply());
    }

    Reply keep(Command command, Reply reply) {
        Command asked = command instanceof ResolveTransaction ? null : command;
        if (reply instanceof Reply.PartsMissing) {
            return reply;
        }
        boolean isForGood = reply instanceof Reply.Aborted && level >= FeatureLevel.PERMANENT_ABORTS;
        kept.put(command.txnId(), new Kept(asked, isForGood ? Long.MAX_VALUE : logMillis, reply));
        if (reply instanceof Reply.Committed) {
            committed.put(command.txnId(), new Kept(asked, logMillis, reply));
        }
        return reply;
    }

    private @Nullable Kept known(TxnId id) {
        Kept known = kept.get(id);
        return known == null || known.wallMillis() < oldestMillis() ? null : known;
    }

    private long oldestMillis() {
        return logMillis - limits.txnIdRetention().toMillis();
    }

    private @Nullable Reply forgotten(Command command) {
        TxnId id = command.txnId();
        if (!id.value().matches("[0-9a-f]{8}-[0-9a-f]{4}-7.*")) {
            return null;
        }
        long madeAt = Long.parseLong(id.value().replace("-", "").substring(0, 12), 16);
        boolean isOld = madeAt < oldestMillis();
        if (level < FeatureLevel.IDS_OF_ANY_TIME) {
            return isOld ? new Reply.IdExpired(madeAt, oldestMillis()) : null;
        }
        Kept first = Math.abs(madeAt - logMillis) > 10_000 ? committed.get(id) : null;
        Reply refusal = refusedTimes.ranges().stream()
                .filter(times -> times.first() <= madeAt && madeAt <= times.last())
                .map(times -> new Reply.IdExpired(madeAt, times.last() + 1))
                .findFirst()
                .orElse(null);
        if (first == null) {
            return refusal;
        }
        CommittedTransaction made =
                commits.get((int) ((Reply.Committed) first.reply()).commitTs().value() - 1);
        if (NaiveHorizon.isHollow(made)) {
            return Objects.requireNonNull(refusal, "a retry of a hollow commit would be applied again");
        }
        boolean isTold = command instanceof CommitTransaction commit
                ? commit.isDerivableFromEvents()
                : command.featureLevel() < FeatureLevel.PREFIX_DELETES;
        if (!isTold) {
            return new Reply.IdExpired(madeAt, oldestMillis());
        }
        if (command instanceof SettingCommand) {
            return new Reply.IdReused();
        }
        List<Long> versions = NaiveMaking.recalled(command, made.events());
        return versions == null
                ? new Reply.IdReused()
                : new Reply.Committed(made.commitTs(), made.wallMillis(), versions, true);
    }

    private static boolean isOther(Command command, Kept known) {
        return !(command instanceof ResolveTransaction)
                && known.asked() != null
                && !sameRequest(command, known.asked());
    }

    private static boolean sameRequest(Command one, Command other) {
        if (one instanceof CommitTransaction commit && other instanceof CommitTransaction before) {
            return commit.operations().equals(before.operations())
                    && commit.conditions().equals(before.conditions())
                    && commit.readSet().equals(before.readSet());
        }
        if (one instanceof RevokeToken revoke && other instanceof RevokeToken before) {
            return revoke.name().equals(before.name());
        }
        if (one instanceof Erase erase && other instanceof Erase before) {
            return erase.scope().namespace().equals(before.scope().namespace())
                    && erase.reason().equals(before.reason());
        }
        return one.equals(other);
    }

    private static Reply again(Reply reply) {
        return reply instanceof Reply.Committed done ? done.again() : reply;
    }
}
