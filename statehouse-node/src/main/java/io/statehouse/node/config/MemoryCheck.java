package io.statehouse.node.config;

import java.util.List;
import java.util.Properties;

/** Checks the system properties that the launcher derives from the memory limit, or that the user sets instead. */
public final class MemoryCheck {
    private MemoryCheck() {}

    /** Throws a {@link ConfigException} if the limit is too small or a size is invalid. */
    public static void require(Properties system) {
        String minimum = system.getProperty("statehouse.memory.min.mib");
        if (minimum != null) {
            throw new ConfigException("the memory limit is " + system.getProperty("statehouse.memory.limit.mib")
                    + " MiB, and a node needs at least " + minimum
                    + " MiB; raise the limit, or size the heap yourself with -Xmx in STATEHOUSE_JVM_OPTS");
        }
        for (String name : List.of("statehouse.rocksdb.cache.mib", "statehouse.rocksdb.memtables.mib")) {
            String size = system.getProperty(name);
            if (size != null && !size.matches("[1-9][0-9]{0,6}")) {
                throw new ConfigException(
                        "-D" + name + " is '" + size + "'; it must be a positive number of MiB, such as 128");
            }
        }
    }
}
