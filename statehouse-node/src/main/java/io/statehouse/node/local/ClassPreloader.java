package io.statehouse.node.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads classes on a second thread, ahead of the thread that starts the node. A start without an AOT cache spends most
 * of its time loading classes, and would otherwise use one processor.
 *
 * <p>The {@code statehoused} script names a file with one class per line, in the order in which a node loads them.
 */
public final class ClassPreloader {
    private static final String LIST_PROPERTY = "statehouse.preload";

    private ClassPreloader() {}

    /** Starts the thread if there is a list and a second processor. */
    public static void start() {
        String list = System.getProperty(LIST_PROPERTY);
        if (list != null && Runtime.getRuntime().availableProcessors() > 1) {
            Thread.ofPlatform().name("statehouse-preload").daemon().start(() -> loadAll(Path.of(list)));
        }
    }

    private static void loadAll(Path list) {
        try (BufferedReader names = Files.newBufferedReader(list)) {
            for (String name = names.readLine(); name != null; name = names.readLine()) {
                load(name);
            }
        } catch (IOException e) {
            // The node then loads its classes on demand.
        }
    }

    private static void load(String name) {
        try {
            // Without initialization, so that no code of the class runs and no initializers can deadlock.
            Class<?> _ = Class.forName(name, false, ClassLoader.getSystemClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            // The list also has classes that are generated at run time.
        }
    }
}
