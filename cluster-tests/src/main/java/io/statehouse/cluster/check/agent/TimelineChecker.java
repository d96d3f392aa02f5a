package io.statehouse.cluster.check.agent;

import static io.statehouse.cluster.check.agent.SessionChecker.report;

import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * C14: a branch contains its parent's state at the fork plus its own writes, and a merge applies all of those writes
 * once or none of them.
 *
 * <p>A single process owns each branch, writes each key at most once, and then merges. Values are unique integers.
 */
public final class TimelineChecker implements Checker {
    /** The agent whose keys are branched. */
    public static final Agent TRUNK = new Agent(Agent.DEFAULT_NAMESPACE, "trunk");

    @Override
    public Verdict check(History history) {
        Map<String, Branch> branches = new LinkedHashMap<>();
        for (AgentCall call : AgentCall.of(history, Load.TIMELINES)) {
            branches.computeIfAbsent(call.params().text("timeline"), name -> new Branch(name, new ArrayList<>()))
                    .calls
                    .add(call);
        }
        JournalReplay journal = history.longestReplay();
        if (branches.isEmpty()) {
            return new Verdict.Legal(0);
        }
        if (journal == null) {
            return new Verdict.Undecided("what a branch began with is in the journal, and none was replayed");
        }
        Parent parent = Parent.of(journal);
        Findings findings = new Findings();
        branches.values().forEach(branch -> branch.judge(parent, findings));
        if (findings.isEmpty() && branches.values().stream().noneMatch(branch -> branch.isMerged(parent))) {
            return new Verdict.Undecided("no branch with something written on it was merged");
        }
        return findings.verdict(
                branches.values().stream().mapToLong(Branch::looks).sum());
    }

    /**
     * The state of main at each commit.
     *
     * @param puts for each value, the commits that put it
     */
    private record Parent(Map<String, NavigableMap<Long, Long>> keys, Map<Long, List<Long>> puts) {
        static Parent of(JournalReplay journal) {
            Parent parent = new Parent(new HashMap<>(), new HashMap<>());
            journal.commits().forEach(parent::add);
            return parent;
        }

        private void add(ReplayedCommit commit) {
            long at = commit.commitTs().value();
            for (KeyEvent event : commit.events()) {
                if (event instanceof KeyEvent.EntryPut put && put.key().agent().equals(TRUNK)) {
                    long value = Long.parseLong(put.value().toString());
                    keys.computeIfAbsent(put.key().name(), key -> new TreeMap<>())
                            .put(at, value);
                    puts.computeIfAbsent(value, unseen -> new ArrayList<>()).add(at);
                }
            }
        }

        Map<String, Long> at(long commitTs) {
            Map<String, Long> held = new TreeMap<>();
            keys.forEach((key, past) -> {
                Map.Entry<Long, Long> last = past.floorEntry(commitTs);
                if (last != null) {
                    held.put(key, last.getValue());
                }
            });
            return held;
        }
    }

    /** All calls about one branch. */
    private record Branch(String name, List<AgentCall> calls) {
        /** Counts the responses that show the branch's contents or a comparison with its parent. */
        long looks() {
            return calls.stream()
                    .filter(call -> call.call().request() instanceof Request.Query && call.answer() != null)
                    .count();
        }

        boolean isMerged(Parent parent) {
            return of("timeline.put").stream().anyMatch(write -> parent.puts.containsKey(valueOf(write)));
        }

        void judge(Parent parent, Findings findings) {
            Map<String, Long> forked = Map.of();
            Map<String, AgentCall> writes = new TreeMap<>();
            for (AgentCall call : calls) {
                JsonMembers answer = call.answer();
                if (call.method().equals("timeline.put")) {
                    writes.put(call.params().text("key"), call);
                } else if (answer != null) {
                    switch (call.method()) {
                        case "timeline.create" -> forked = parent.at(answer.number("commit_ts") - 1);
                        case "timeline.scan" -> judgeLook(forked, writes, call, findings);
                        case "timeline.compare" -> judgeComparison(writes, call, findings);
                        default -> {
                            // The effect of a merge is checked on the parent.
                        }
                    }
                }
            }
            judgeMerges(parent, findings);
        }

        private void judgeLook(
                Map<String, Long> forked, Map<String, AgentCall> writes, AgentCall look, Findings findings) {
            Map<String, Long> shown = new TreeMap<>();
            for (JsonMembers row : look.answerOrThrow().list("rows", JsonMembers::read)) {
                shown.put(row.text("key"), row.number("value"));
            }
            Map<String, Long> right = new TreeMap<>(forked);
            writes.forEach((key, write) -> {
                Long value = valueOf(write);
                if (write.isDone(value.equals(shown.get(key)))) {
                    right.put(key, value);
                }
            });
            if (!right.equals(shown)) {
                report(findings, Anomaly.BRANCH_DIFFERS, name + " should hold " + right + " and holds " + shown, look);
            }
        }

        private static Long valueOf(AgentCall write) {
            return write.params().number("value");
        }

        /** Checks that a comparison before the first merge lists the branch's writes. */
        private void judgeComparison(Map<String, AgentCall> writes, AgentCall comparison, Findings findings) {
            Set<String> named = new HashSet<>();
            for (JsonMembers row : comparison.answerOrThrow().list("rows", JsonMembers::read)) {
                named.add(row.text("key"));
            }
            Set<String> right = new HashSet<>();
            writes.forEach((key, write) -> {
                if (write.isDone(named.contains(key))) {
                    right.add(key);
                }
            });
            if (!right.equals(named)) {
                report(
                        findings,
                        Anomaly.BRANCH_DIFFERS,
                        name + " has changed " + right + ", and " + named + " were named",
                        comparison);
            }
        }

        /** Checks that all acknowledged writes reached the parent in one commit or not at all, and none twice. */
        private void judgeMerges(Parent parent, Findings findings) {
            Set<List<Long>> commits = new HashSet<>();
            for (AgentCall write : of("timeline.put")) {
                List<Long> puts = parent.puts.getOrDefault(valueOf(write), List.of());
                if (puts.size() > 1) {
                    report(findings, Anomaly.DOUBLE_APPLY, name + " was merged by the commits " + puts, write);
                }
                if (write.answer() != null) {
                    commits.add(puts);
                }
            }
            AgentCall[] merges = of("timeline.merge").toArray(AgentCall[]::new);
            if (commits.size() > 1) {
                report(findings, Anomaly.MERGED_PARTLY, name + " was merged by " + commits, merges);
            }
            // Includes a response that reports nothing to merge, because the branch had writes.
            boolean isTold = of("timeline.merge").stream().anyMatch(merge -> merge.answer() != null);
            if (isTold && commits.equals(Set.of(List.<Long>of()))) {
                report(findings, Anomaly.LOST_WRITE, name + " was merged, and its parent has nothing of it", merges);
            }
        }

        private List<AgentCall> of(String method) {
            return calls.stream().filter(call -> call.method().equals(method)).toList();
        }
    }
}
