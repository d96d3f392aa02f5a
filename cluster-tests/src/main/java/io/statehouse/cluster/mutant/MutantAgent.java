package io.statehouse.cluster.mutant;

import static net.bytebuddy.matcher.ElementMatchers.isAbstract;
import static net.bytebuddy.matcher.ElementMatchers.isBridge;
import static net.bytebuddy.matcher.ElementMatchers.isNative;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.not;

import io.statehouse.cluster.AgentJar;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.bind.annotation.Morph;

/**
 * The Java agent that mutates the product's classes as they load: {@code -javaagent:FILE=M4,WITNESS}. The product
 * itself has no switch for this.
 */
public final class MutantAgent {
    private MutantAgent() {}

    /** Writes the agent's jar to the directory, and returns the JVM flag that loads a mutant. */
    public static String flag(Path directory, String mutant) {
        return AgentJar.flag(directory, MutantAgent.class, mutant + "," + witness(directory, mutant));
    }

    /** Returns the file that a mutation creates when it is first reached, in any process. */
    static Path witness(Path directory, String mutant) {
        return directory.resolve(mutant + ".acted").toAbsolutePath();
    }

    /** Called by the JVM before the main method. The argument is a mutant's id and its witness file. */
    public static void premain(String argument, Instrumentation instrumentation) {
        int comma = argument.indexOf(',');
        Path witness = Path.of(argument.substring(comma + 1));
        for (Change change : Mutation.of(argument.substring(0, comma)).changes()) {
            install(change, witness, instrumentation);
        }
    }

    private static void install(Change change, Path witness, Instrumentation instrumentation) {
        var delegation = MethodDelegation.withDefaultConfiguration()
                .withBinders(Morph.Binder.install(Original.class))
                .to(new Interceptor(change, witness));
        AgentJar.changer("change")
                .type(named(change.className()))
                .transform((builder, type, loader, module, domain) -> {
                    System.err.println("mutant changed: " + type.getSimpleName());
                    return builder.method(named(change.method())
                                    .and(not(isAbstract()))
                                    .and(not(isBridge()))
                                    .and(not(isNative())))
                            .intercept(delegation);
                })
                .installOn(instrumentation);
    }
}
