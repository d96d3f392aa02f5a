package io.statehouse.node.agent.generator;

import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.agent.RecordShape;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.Shape;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The methods, types and reserved keys of {@code io.statehouse.proto.agent}, with the comments from its source. */
public final class Contract {
    /** The root of the repository; tests run in their module. */
    public static final Path ROOT = Path.of("..");

    static final String NOTICE = "Generated from io.statehouse.proto.agent by GeneratedContractTest. Do not edit.";

    private static final Path SOURCE = ROOT.resolve("proto/src/main/java/io/statehouse/proto/agent");
    private static final Pattern COMMENT = Pattern.compile(
            "/\\*\\*((?:(?!\\*/).)*)\\*/\\s*(?:@\\w+\\s+)?public (?:record|enum) (\\w+)", Pattern.DOTALL);

    private final Map<String, AgentMethod<?, ?>> methods = new TreeMap<>();
    private final Map<String, String> comments = new HashMap<>();
    private final Map<Class<?>, Shape> types = new LinkedHashMap<>();
    private final Set<Class<?>> inRequests = new HashSet<>();

    private Contract() {}

    public static Contract load() {
        Contract contract = new Contract();
        try (var files = Files.newDirectoryStream(SOURCE, "*Contract.java")) {
            for (Path file : files) {
                contract.read(file);
            }
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        for (AgentMethod<?, ?> method : contract.methods.values()) {
            contract.collect(method.params(), true);
            contract.collect(method.result(), false);
        }
        return contract;
    }

    private void read(Path file) throws IOException, ReflectiveOperationException {
        COMMENT.matcher(Files.readString(file))
                .results()
                .forEach(match -> comments.put(
                        match.group(2),
                        match.group(1)
                                .replaceAll("\\s*\\n\\s*\\*?\\s*", " ")
                                .replaceAll("\\{@\\w+ ([^}]*)}", "`$1`")
                                .strip()));
        String name = file.getFileName().toString().replace(".java", "");
        for (Field field :
                Class.forName(AgentMethod.class.getPackageName() + "." + name).getFields()) {
            if (field.get(null) instanceof AgentMethod<?, ?> method) {
                methods.put(method.name(), method);
            }
        }
    }

    private void collect(Shape shape, boolean isInRequest) {
        switch (shape) {
            case Shape.Scalar scalar -> {}
            case Shape.Words words -> types.put(words.type(), words);
            case Shape.Raw raw -> raw.alternatives().forEach(one -> collect(one, isInRequest));
            case Shape.ListOf list -> collect(list.item(), isInRequest);
            case Shape.MapOf map -> collect(map.value(), isInRequest);
            case RecordShape record -> {
                record.members().forEach(member -> collect(member.shape(), isInRequest));
                types.put(record.type(), record);
                if (isInRequest) {
                    inRequests.add(record.type());
                }
            }
        }
    }

    /** Returns the methods by name, in alphabetical order. */
    public Map<String, AgentMethod<?, ?>> methods() {
        return methods;
    }

    /** Returns the records and enums, each after those that it uses. */
    Map<Class<?>, Shape> types() {
        return types;
    }

    /** Returns whether clients send this record, in which case they may leave out its nullable members. */
    boolean isInRequest(RecordShape record) {
        return inRequests.contains(record.type());
    }

    String comment(Class<?> type) {
        return Objects.requireNonNull(comments.get(type.getSimpleName()), () -> type + " has no comment");
    }

    /** Returns the string constants of {@link ReservedKeys} by name. */
    Map<String, String> reservedKeys() {
        Map<String, String> keys = new TreeMap<>();
        for (Field field : ReservedKeys.class.getFields()) {
            try {
                if (field.get(null) instanceof String value) {
                    keys.put(field.getName(), value);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return keys;
    }
}
