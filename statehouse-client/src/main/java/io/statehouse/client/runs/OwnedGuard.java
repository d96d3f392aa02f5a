package io.statehouse.client.runs;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A guard, and the recorder whose ledger holds its keys. */
record OwnedGuard(Settings settings, Journals journals, Guard guard) {
    /**
     * The guards of one call, added up.
     *
     * @param first needs an approval if any of the guards does
     * @param further the guards whose keys must be claimed in addition
     */
    record Combined(Guard first, List<OwnedGuard> further) {}

    /** Adds up the guards of a call, nearest first. Those that give the same key in the same store become one. */
    static Combined combine(List<OwnedGuard> guards, ToolArguments arguments, RunInfo run) {
        OwnedGuard nearest = guards.get(0);
        Guard first = nearest.guard;
        List<OwnedGuard> further = new ArrayList<>();
        for (OwnedGuard other : guards.subList(1, guards.size())) {
            boolean isNear = other.settings.isSameStore(nearest.settings);
            if (other.guard.key == null || (isNear && canShareKey(first, other.guard, arguments, run))) {
                first = first.withClaimOf(other.guard);
            } else {
                further.add(new OwnedGuard(other.settings, other.journals, other.guard.withoutApproval()));
            }
            first = first.withApprovalOf(other.guard);
        }
        return new Combined(first, further);
    }

    static boolean canShareKey(Guard first, Guard other, ToolArguments arguments, RunInfo run) {
        return first.key == null
                || other.key == null
                || Objects.equals(first.key.apply(arguments, run), other.key.apply(arguments, run));
    }
}
