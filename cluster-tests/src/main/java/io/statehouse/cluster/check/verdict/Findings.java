package io.statehouse.cluster.check.verdict;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import java.util.ArrayList;
import java.util.List;

/** Collects a checker's findings. It keeps only the first few, because one violation can affect thousands of calls. */
public final class Findings {
    private static final int KEPT_MAX = 20;

    private final List<Finding> kept = new ArrayList<>();
    private long dropped;

    public void add(Anomaly anomaly, String witness) {
        if (kept.size() < KEPT_MAX) {
            kept.add(new Finding(anomaly, witness));
        } else {
            dropped++;
        }
    }

    /** Records calls that contradict each other or a guarantee. */
    public void add(Anomaly anomaly, Call... calls) {
        add(anomaly, CallText.of(List.of(calls)));
    }

    /** Records such calls, preceded by a description of their subject. */
    public void add(Anomaly anomaly, String about, Call... calls) {
        add(anomaly, about + "\n" + CallText.of(List.of(calls)));
    }

    public boolean isEmpty() {
        return kept.isEmpty();
    }

    public Verdict verdict(long examined) {
        if (kept.isEmpty()) {
            return new Verdict.Legal(examined);
        }
        if (dropped > 0) {
            Finding last = kept.getLast();
            kept.set(kept.size() - 1, new Finding(last.anomaly(), last.witness() + "\n… and " + dropped + " more"));
        }
        return new Verdict.Illegal(kept);
    }
}
