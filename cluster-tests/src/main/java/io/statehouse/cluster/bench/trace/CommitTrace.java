package io.statehouse.cluster.bench.trace;

import io.statehouse.cluster.bench.trace.Marks.Mark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The way of one commit: how long after the call a thread came to each place, in the middle of many commits.
 *
 * @param commits how many were looked at
 * @param steps the earliest first
 */
public record CommitTrace(int commits, List<Step> steps) {
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double MOST = 0.9;

    /**
     * A place on the way.
     *
     * @param thread the one that comes there
     * @param micros since the call, for half of the commits at most
     * @param microsOfMost for nine of ten at most
     */
    public record Step(ProcessRole role, String thread, Place place, double micros, double microsOfMost) {}

    /** Begin and end of one call. */
    private record Call(long began, long ended) {}

    /** Of the marks of each process since a moment; the client's tell when a commit began and ended, one at a time. */
    public static CommitTrace of(Map<ProcessRole, List<Mark>> marks, long sinceNanos) {
        List<Call> calls = calls(marks.getOrDefault(ProcessRole.CLIENT, List.of())).stream()
                .filter(call -> call.began() >= sinceNanos)
                .toList();
        List<Step> steps = new ArrayList<>();
        marks.forEach((role, own) -> steps.addAll(steps(role, own, calls)));
        steps.sort(Comparator.comparingDouble(Step::micros));
        return new CommitTrace(calls.size(), steps);
    }

    private static List<Call> calls(List<Mark> client) {
        List<Call> calls = new ArrayList<>();
        long began = 0;
        for (Mark mark : client) {
            if (mark.place() == Place.CALL) {
                began = mark.nanos();
            } else if (mark.place() == Place.ANSWERED && began != 0) {
                calls.add(new Call(began, mark.nanos()));
                began = 0;
            }
        }
        return calls;
    }

    private static List<Step> steps(ProcessRole role, List<Mark> marks, List<Call> calls) {
        Map<Place, List<Long>> nanos = new EnumMap<>(Place.class);
        Map<Place, String> threads = new EnumMap<>(Place.class);
        int next = 0;
        for (Call call : calls) {
            while (next < marks.size() && marks.get(next).nanos() < call.began()) {
                next++;
            }
            Map<Place, Long> first = new EnumMap<>(Place.class);
            for (; next < marks.size() && marks.get(next).nanos() <= call.ended(); next++) {
                Mark mark = marks.get(next);
                if (mark.place().isOf(role) && first.putIfAbsent(mark.place(), mark.nanos() - call.began()) == null) {
                    threads.put(mark.place(), ThreadTimes.plain(mark.thread()));
                }
            }
            first.forEach((place, after) ->
                    nanos.computeIfAbsent(place, none -> new ArrayList<>()).add(after));
        }
        List<Step> steps = new ArrayList<>();
        nanos.forEach((place, all) -> {
            // What happens in few commits is not on the way of one.
            if (all.size() * 2 > calls.size()) {
                all.sort(null);
                steps.add(new Step(role, threads.getOrDefault(place, ""), place, at(all, 0.5), at(all, MOST)));
            }
        });
        return steps;
    }

    private static double at(List<Long> sorted, double share) {
        return sorted.get((int) (share * (sorted.size() - 1))) / NANOS_PER_MICRO;
    }

    /** When a role comes to a place, in µs after the call; infinite = it does not. */
    public double micros(ProcessRole role, Place place) {
        return steps.stream()
                .filter(step -> step.role() == role && step.place() == place)
                .mapToDouble(Step::micros)
                .findFirst()
                .orElse(Double.POSITIVE_INFINITY);
    }
}
