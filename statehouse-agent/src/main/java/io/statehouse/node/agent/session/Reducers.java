package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.reducer.SessionReducer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reducers that an operator has installed, by name. A jar that cannot be loaded is logged and skipped, and the node
 * still starts.
 */
public final class Reducers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reducers.class);
    private static final Duration LOAD_MAX = Duration.ofSeconds(10);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private final Config config;
    private final Map<String, LoadedReducer> reducers = new TreeMap<>();
    private final List<ReducerClasses> classes = new ArrayList<>();

    private Reducers(Config config) {
        this.config = config;
    }

    /**
     * The settings of folds.
     *
     * @param timeMax the time limit of one fold
     * @param snapshotEvents the number of events between snapshots of a folded state
     */
    public record Config(Duration timeMax, int snapshotEvents) {}

    /** Loads the reducers from the jars. */
    public static Reducers load(List<Path> jars, Config config) {
        Reducers all = new Reducers(config);
        jars.forEach(all::add);
        return all;
    }

    private void add(Path jar) {
        try {
            ReducerClasses own = new ReducerClasses(jar.toUri().toURL());
            classes.add(own);
            List<LoadedReducer> all =
                    PluginExecutor.call("statehouse-reducer-load", own, () -> found(own), LOAD_MAX.toNanos(), () -> {});
            if (all.isEmpty()) {
                LOG.warn("skipped a jar without reducers jar={}", jar);
            }
            for (LoadedReducer one : all) {
                if (reducers.putIfAbsent(one.name(), one) == null) {
                    LOG.info("reducer loaded name={} version={} jar={}", one.name(), one.version(), jar);
                } else {
                    LOG.warn("skipped a reducer whose name another jar already uses name={} jar={}", one.name(), jar);
                }
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.warn("skipped the reducers of a jar that failed to load jar={} why={}", jar, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<LoadedReducer> found(ReducerClasses own) {
        List<LoadedReducer> found = new ArrayList<>();
        for (SessionReducer code : ServiceLoader.load(SessionReducer.class, own)) {
            found.add(new LoadedReducer(checked("name", code.name()), checked("version", code.version()), code, own));
        }
        return found;
    }

    private static String checked(String what, String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalStateException("the " + what + " of a reducer must be 1 to 64 letters, digits and . _ -");
        }
        return text;
    }

    /** Returns all reducers, sorted by name. */
    Collection<LoadedReducer> all() {
        return reducers.values();
    }

    LoadedReducer require(String name) {
        LoadedReducer found = reducers.get(name);
        if (found == null) {
            throw MethodCall.notFound("reducer", name);
        }
        return found;
    }

    Config config() {
        return config;
    }

    @Override
    public void close() {
        for (ReducerClasses own : classes) {
            try {
                own.close();
            } catch (IOException e) {
                LOG.warn("a reducer's jar was not closed why={}", e.toString());
            }
        }
    }
}
