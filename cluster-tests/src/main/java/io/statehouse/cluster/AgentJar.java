package io.statehouse.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.utility.JavaModule;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds this module's Java agents: a jar that contains only a manifest, and the builder that instruments classes. */
public final class AgentJar {
    private static final int EXIT_CANNOT_CHANGE = 97;

    private AgentJar() {}

    /** Writes the jar to a directory, and returns the JVM flag that starts the agent with an argument. */
    public static String flag(Path directory, Class<?> agent, String argument) {
        Path jar = directory.resolve(agent.getSimpleName() + ".jar").toAbsolutePath();
        var manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(new Attributes.Name("Premain-Class"), agent.getName());
        main.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(agent, ByteBuddy.class, NullMarked.class)
                        .map(AgentJar::location)
                        .collect(Collectors.joining(" ")));
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "-javaagent:" + jar + "=" + argument;
    }

    /**
     * Returns a builder that instruments classes as they load. It exits the process on failure, because the run would
     * otherwise report on a change that was never made.
     *
     * @param act a description of the change, for the error message
     */
    public static AgentBuilder changer(String act) {
        return new AgentBuilder.Default().with(new AgentBuilder.Listener.Adapter() {
            @Override
            public void onError(
                    String typeName,
                    @Nullable ClassLoader loader,
                    @Nullable JavaModule module,
                    boolean isLoaded,
                    Throwable failure) {
                System.err.println("cannot " + act + " " + typeName + ": " + failure);
                Runtime.getRuntime().halt(EXIT_CANNOT_CHANGE);
            }
        });
    }

    private static String location(Class<?> type) {
        try {
            return type.getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI()
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
