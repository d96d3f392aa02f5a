package io.statehouse.springai;

import io.statehouse.client.runs.Placeholders;
import java.net.URI;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.Message;

/** Reduces a message's metadata to the values that a run can record, mask and restore. */
final class RecordedMetadata {
    private static final int DEPTH_MAX = 64;
    private static final List<Class<?>> SCALARS = List.of(
            CharSequence.class,
            Number.class,
            Boolean.class,
            Character.class,
            Enum.class,
            UUID.class,
            URI.class,
            Temporal.class,
            byte[].class);

    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    private RecordedMetadata() {}

    static Map<String, @Nullable Object> of(Message message) {
        return new RecordedMetadata().members(message.getMetadata());
    }

    private Map<String, @Nullable Object> members(Map<?, ?> map) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        map.forEach((name, member) -> members.put(String.valueOf(name), value(member)));
        members.values().removeIf(Objects::isNull);
        return members;
    }

    private @Nullable Object value(@Nullable Object value) {
        if (!(value instanceof Map || value instanceof Collection)) {
            // Other objects cannot be restored, and their text would hide their fields from the mask.
            return SCALARS.stream().anyMatch(type -> type.isInstance(value)) ? value : null;
        }
        if (enclosing.size() == DEPTH_MAX || !enclosing.add(value)) {
            return Placeholders.of("cyclic or nested too deeply");
        }
        Object copy = value instanceof Map<?, ?> map
                ? members(map)
                : ((Collection<?>) value).stream().map(this::value).toList();
        enclosing.remove(value);
        return copy;
    }
}
