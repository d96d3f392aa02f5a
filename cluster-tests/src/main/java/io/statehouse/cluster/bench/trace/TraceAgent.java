package io.statehouse.cluster.bench.trace;

import static net.bytebuddy.matcher.ElementMatchers.isAbstract;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.not;

import io.statehouse.cluster.AgentJar;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import net.bytebuddy.asm.Advice;

/** The Java agent that records when a process reaches a {@link Place}. It needs no support in the product. */
public final class TraceAgent {
    private TraceAgent() {}

    /**
     * Returns the JVM flag that makes each process record its marks in a directory, in a file named by its process id.
     */
    public static String flag(Path directory) {
        return AgentJar.flag(
                directory, TraceAgent.class, directory.toAbsolutePath().toString());
    }

    public static Path marks(Path directory, long pid) {
        return directory.resolve(pid + ".marks");
    }

    /** Called by the JVM before the program's main method. */
    @SuppressWarnings("EnumOrdinal") // whoever reads the marks runs the same classes
    public static void premain(String directory, Instrumentation instrumentation) {
        Marks.keepIn(marks(Path.of(directory), ProcessHandle.current().pid()));
        Map<String, java.util.List<Place>> places =
                Arrays.stream(Place.values()).collect(Collectors.groupingBy(Place::type));
        places.forEach((type, there) -> AgentJar.changer("mark")
                .type(named(type))
                .transform((builder, description, loader, module, domain) -> {
                    var changed = builder;
                    for (Place place : there) {
                        changed = changed.visit(Advice.withCustomMapping()
                                .bind(PlaceNumber.class, place.ordinal())
                                .to(Entry.class)
                                .on(named(place.method()).and(not(isAbstract()))));
                    }
                    return changed;
                })
                .installOn(instrumentation));
    }

    /** Binds the number of the trace point whose method an advice is inlined into. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface PlaceNumber {}

    /** The advice that is inlined at the start of each traced method. */
    static final class Entry {
        private Entry() {}

        @Advice.OnMethodEnter
        static void enter(@PlaceNumber int place) {
            Marks.add(place);
        }
    }
}
