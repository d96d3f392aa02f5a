package io.statehouse.client;

import io.statehouse.proto.agent.ReviewContract;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The totals of the recorded runs in a period.
 *
 * @param since the first day
 * @param until the last day
 * @param sums the overall sums
 * @param days the sums of each day, in order
 * @param groups the most expensive groups
 * @param other the remainder, if any
 * @param groupCount the number of groups, including those in the remainder
 * @param unsettledCalls budgeted model calls that are in flight or were cut off by a crash; no sum includes them
 * @param unsettledUsd the reservations of those calls
 * @param isPartial whether there were too many groups to rank them all; the overall sums are exact even then
 */
public record RunTotals(
        LocalDate since,
        LocalDate until,
        RunSums sums,
        Map<LocalDate, RunSums> days,
        List<Group> groups,
        @Nullable Group other,
        long groupCount,
        long unsettledCalls,
        BigDecimal unsettledUsd,
        boolean isPartial) {
    static RunTotals of(ReviewContract.RunTotals totals) {
        return new RunTotals(
                LocalDate.parse(totals.since()),
                LocalDate.parse(totals.until()),
                RunSums.of(totals.sums()),
                byDay(totals.days()),
                totals.groups().stream().map(Group::of).toList(),
                totals.other() == null ? null : Group.of(totals.other()),
                totals.groupCount(),
                totals.unsettled().calls(),
                totals.unsettled().reservedUsd(),
                totals.isPartial());
    }

    private static Map<LocalDate, RunSums> byDay(List<ReviewContract.DaySums> days) {
        Map<LocalDate, RunSums> sums = new TreeMap<>();
        days.forEach(day -> sums.put(LocalDate.parse(day.day()), RunSums.of(day.sums())));
        return Collections.unmodifiableMap(sums);
    }

    /**
     * The sums of one agent, model, tool or label value.
     *
     * @param name the group's name
     * @param sums the sums of the period
     * @param days the sums of the days on which it was active, in order
     */
    public record Group(String name, RunSums sums, Map<LocalDate, RunSums> days) {
        static Group of(ReviewContract.GroupSums group) {
            return new Group(group.name(), RunSums.of(group.sums()), byDay(group.days()));
        }
    }
}
