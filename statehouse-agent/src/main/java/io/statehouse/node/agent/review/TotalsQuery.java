package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.totals.Dimension;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.Histogram;
import io.statehouse.node.agent.totals.Sums;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ReviewContract.DaySums;
import io.statehouse.proto.agent.ReviewContract.GetRunTotals;
import io.statehouse.proto.agent.ReviewContract.GroupSums;
import io.statehouse.proto.agent.ReviewContract.RunGrouping;
import io.statehouse.proto.agent.ReviewContract.RunTotals;
import io.statehouse.proto.agent.ReviewContract.UnsettledCalls;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@code runs.totals}, as a series of short reads at one commit. */
final class TotalsQuery {
    private static final int LIMIT_DEFAULT = 10;
    private static final int PAGE_KEYS = 2_000;
    private static final int RANKED_GROUPS_MAX = 200_000;

    /** The time for ranking the groups, and again for describing them. Retention keeps a past commit readable for 10 s. */
    private static final Duration PHASE_TIME = Duration.ofSeconds(4);

    private static final Comparator<Map.Entry<String, Sums>> LARGEST_FIRST = Map.Entry.<String, Sums>comparingByValue(
                    Comparator.comparing(Sums::pricedCost)
                            .thenComparingLong(Sums::calls)
                            .reversed())
            .thenComparing(Map.Entry.comparingByKey());

    private final MethodCall call;
    private final Agent review;
    private final ReadPoint at;
    private final ReviewPeriod period;
    private final SortedMap<LocalDate, Sums> overall;
    private final List<LocalDate> activeDays;
    private final List<GroupSums> groups = new ArrayList<>();
    private final SortedMap<LocalDate, Sums> remainder = new TreeMap<>();
    private boolean isPartial;

    private TotalsQuery(MethodCall call, StateView view, GetRunTotals request) {
        this.call = call;
        this.review = call.agent(ReservedKeys.RUN_REVIEW);
        this.at = new ReadPoint(new ReadPoint.Freshness.Local(), new ReadPoint.Moment.AtCommit(view.at()));
        this.period = ReviewPeriod.recent(request.since(), request.until(), call.nowMillis(view));
        this.overall = Group.ALL.read(view, review, period.days());
        this.activeDays = List.copyOf(overall.keySet());
    }

    static RunTotals run(MethodCall call, GetRunTotals request) {
        Dimension dimension = dimension(request);
        TotalsQuery query = call.read(view -> new TotalsQuery(call, view, request));
        Map<String, Sums> all = dimension == null ? Map.of() : query.sumGroups(dimension);
        if (dimension != null) {
            List<String> top = all.entrySet().stream()
                    .sorted(LARGEST_FIRST)
                    .limit(Defaults.limit(request.limit(), LIMIT_DEFAULT))
                    .map(Map.Entry::getKey)
                    .toList();
            query.describeGroups(dimension, top);
        }
        return call.query(query.at, view -> query.result(view, all.size()));
    }

    private static @Nullable Dimension dimension(GetRunTotals request) {
        RunGrouping by = request.by();
        if (request.label() != null) {
            if (by != null && by != RunGrouping.LABEL) {
                throw Refusals.invalid("label", "given, but by is " + by.word() + "; omit one of them");
            }
            return Dimension.label(request.label());
        }
        return by == null
                ? null
                : switch (by) {
                    case AGENT -> Dimension.AGENT;
                    case MODEL -> Dimension.MODEL;
                    case TOOL -> Dimension.TOOL;
                    case NODE -> Dimension.NODE;
                    case LABEL -> throw Refusals.invalid("label", "missing; name the label to group by, such as user");
                };
    }

    private Map<String, Sums> sumGroups(Dimension dimension) {
        long end = call.endOfWait(PHASE_TIME.toMillis());
        Map<String, Sums> all = new HashMap<>();
        for (LocalDate span : dimension.spans(activeDays).reversed()) {
            String after = null;
            do {
                if (all.size() >= RANKED_GROUPS_MAX || System.nanoTime() - end > 0) {
                    isPartial = true;
                    return all;
                }
                var request = new PageRequest(dimension.sumsPrefix(span), after, PAGE_KEYS, Long.MAX_VALUE);
                ListPage<NamedEntry> page = call.query(at, view -> view.scan(review, request));
                for (NamedEntry entry : page.items()) {
                    for (Dimension.Cell cell : dimension.cells(span, entry.entry())) {
                        if (period.contains(cell.day())) {
                            all.merge(cell.group(), cell.sums(), Sums::add);
                        }
                    }
                }
                after = page.next();
            } while (after != null);
        }
        return all;
    }

    /** Reads the groups again, so that their sums are exact even if the ranking was cut short. */
    private void describeGroups(Dimension dimension, List<String> names) {
        long end = call.endOfWait(PHASE_TIME.toMillis());
        PageBudget budget = new PageBudget(call);
        overall.forEach((day, sums) -> remainder.put(day, sums.within(dimension)));
        for (String name : names) {
            if (budget.isResponseFull() || System.nanoTime() - end > 0) {
                isPartial = true;
                break;
            }
            Group group = dimension.group(name);
            groups.add(budget.respond(call.query(at, view -> {
                SortedMap<LocalDate, Sums> days = group.read(view, review, activeDays);
                days.forEach((day, sums) -> remainder.merge(day, sums, Sums::subtract));
                return describe(name, days, day -> group.times(view, review, day));
            })));
        }
        remainder.values().removeIf(Sums::isZero);
    }

    private RunTotals result(StateView view, int groupCount) {
        period.days().forEach(day -> overall.putIfAbsent(day, new Sums()));
        GroupSums total = describe("", overall, day -> Group.ALL.times(view, review, day));
        Sums unsettled =
                Sums.total(Group.UNSETTLED.read(view, review, period.days()).values());
        return new RunTotals(
                period.since().toString(),
                period.until().toString(),
                total.sums(),
                total.days(),
                groups,
                remainder.isEmpty() ? null : describe("", remainder, day -> new Histogram()),
                groupCount,
                Dimension.labelNames(view, review, activeDays),
                new UnsettledCalls(unsettled.calls(), unsettled.cost().stripTrailingZeros()),
                isPartial);
    }

    private static GroupSums describe(
            String name, SortedMap<LocalDate, Sums> days, Function<LocalDate, Histogram> timesOf) {
        Histogram allTimes = new Histogram();
        List<DaySums> described = new ArrayList<>();
        days.forEach((day, sums) -> {
            Histogram times = timesOf.apply(day);
            allTimes.add(times);
            described.add(new DaySums(day.toString(), sums.describe(times)));
        });
        return new GroupSums(name, Sums.total(days.values()).describe(allTimes), described);
    }
}
