package io.statehouse.cluster.bench.trace;

import io.statehouse.cluster.bench.trace.Marks.Mark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The path of a typical commit: the time from the call until a thread reaches each trace point.
 *
 * @param commits the number of commits examined
 * @param steps in time order
 */
public record CommitTrace(int commits, List<Step> steps) {
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double MOST = 0.9;

    /**
     * One trace point on the path.
     *
     * @param thread the thread that reaches it
     * @param micros the median time since the call
     * @param microsOfMost the 90th percentile
     */
    public record Step(ProcessRole role, String thread, Place place, double micros, double microsOfMost) {}

    /** The start and end of one call. */
    private record Call(long began, long ended) {}

    /**
     * Builds the trace from each process's marks since a given time. The client's marks delimit the sequential commits.
     */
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
            // A step that occurs in only a minority of commits is not on the typical path.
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

    /** Returns the microseconds from the call until a role reaches a trace point, or infinity if it does not. */
    public double micros(ProcessRole role, Place place) {
        return steps.stream()
                .filter(step -> step.role() == role && step.place() == place)
                .mapToDouble(Step::micros)
                .findFirst()
                .orElse(Double.POSITIVE_INFINITY);
    }
}
