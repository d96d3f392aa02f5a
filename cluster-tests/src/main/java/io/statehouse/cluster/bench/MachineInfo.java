package io.statehouse.cluster.bench;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Describes the machine on which a benchmark runs. */
final class MachineInfo {
    private MachineInfo() {}

    /** Returns the machine's properties in display order. */
    static Map<String, String> describe() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        Map<String, String> told = new LinkedHashMap<>();
        told.put(
                "machine",
                system.getAvailableProcessors() + " processors, " + system.getName() + " " + system.getVersion());
        told.put("java", System.getProperty("java.vm.name") + " " + System.getProperty("java.version"));
        told.put("load before", load());
        return told;
    }

    /** Returns the one-minute load average, which indicates other activity. */
    static String load() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        return load < 0 ? "not told" : String.format(Locale.ROOT, "%.2f", load);
    }
}
