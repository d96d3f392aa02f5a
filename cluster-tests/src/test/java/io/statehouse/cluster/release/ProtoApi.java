package io.statehouse.cluster.release;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.statehouse.proto.v1.HealthRequest;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the messages, fields, enum values and RPCs of the wire and storage formats, from their compiled descriptors. */
final class ProtoApi {
    private static final List<String> PACKAGES = List.of("io.statehouse.proto.v1", "io.statehouse.proto.storage.v1");

    private final SortedSet<String> facts = new TreeSet<>();

    private ProtoApi() {}

    static SortedSet<String> facts() throws IOException, URISyntaxException, ReflectiveOperationException {
        var api = new ProtoApi();
        Path location = Path.of(HealthRequest.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        if (Files.isDirectory(location)) {
            api.addPackages(location);
        } else {
            try (var jar = FileSystems.newFileSystem(location)) {
                api.addPackages(jar.getPath("/"));
            }
        }
        return api.facts;
    }

    private void addPackages(Path classes) throws IOException, ReflectiveOperationException {
        for (String name : PACKAGES) {
            try (var files = Files.newDirectoryStream(classes.resolve(name.replace('.', '/')), "*.class")) {
                for (Path file : files) {
                    String simpleName = String.valueOf(file.getFileName()).replace(".class", "");
                    if (simpleName.matches("\\w+")) {
                        addClass(Class.forName(name + "." + simpleName, false, ProtoApi.class.getClassLoader()));
                    }
                }
            }
        }
    }

    /** Each .proto file has one outer class, which returns its descriptor. */
    private void addClass(Class<?> generated) throws ReflectiveOperationException {
        for (Method method : generated.getDeclaredMethods()) {
            if (method.getReturnType() == FileDescriptor.class && method.getParameterCount() == 0) {
                var file = (FileDescriptor) method.invoke(null);
                facts.add(file.getName() + ": " + generated.getName());
                file.getMessageTypes().forEach(this::addMessage);
                file.getEnumTypes().forEach(this::addEnum);
                file.getExtensions().forEach(this::addField);
                file.getServices().forEach(service -> service.getMethods().forEach(this::addMethod));
            }
        }
    }

    private void addMessage(Descriptor message) {
        facts.add(message.getFullName());
        message.getFields().forEach(this::addField);
        message.getNestedTypes().forEach(this::addMessage);
        message.getEnumTypes().forEach(this::addEnum);
    }

    private void addField(FieldDescriptor field) {
        String type = switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        String label = field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "";
        var oneof = field.getRealContainingOneof();
        facts.add(field.getFullName() + " = " + field.getNumber() + ": " + label + type
                + (oneof == null ? "" : " in " + oneof.getName())
                + (field.getJsonName().equals(field.getName()) ? "" : ", JSON " + field.getJsonName()));
    }

    private void addEnum(EnumDescriptor type) {
        type.getValues().forEach(value -> facts.add(value.getFullName() + " = " + value.getNumber()));
    }

    private void addMethod(MethodDescriptor method) {
        facts.add(method.getFullName() + "(" + (method.isClientStreaming() ? "stream " : "")
                + method.getInputType().getName() + "): " + (method.isServerStreaming() ? "stream " : "")
                + method.getOutputType().getName());
    }
}
