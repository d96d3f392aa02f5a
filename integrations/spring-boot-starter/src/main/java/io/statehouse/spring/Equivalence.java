package io.statehouse.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Decides whether a copy has all the state of its original. An application's {@code equals} may compare only IDs. */
final class Equivalence {
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final boolean isResult;

    private Equivalence(boolean isResult) {
        this.isResult = isResult;
    }

    static boolean ofArguments(@Nullable Object original, @Nullable Object copy) {
        return new Equivalence(false).isSame(original, copy);
    }

    /** A number under {@code Object} may come back as another class, which is better than no result. */
    static boolean ofResults(@Nullable Object original, @Nullable Object copy) {
        return new Equivalence(true).isSame(original, copy);
    }

    private boolean isSame(@Nullable Object original, @Nullable Object copy) {
        if (original == null || copy == null) {
            return original == null && copy == null;
        }
        if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
            return map.size() == other.size()
                    && map.entrySet().stream()
                            .allMatch(one ->
                                    other.containsKey(one.getKey()) && isSame(one.getValue(), other.get(one.getKey())));
        }
        if (original instanceof Set<?> set
                && copy instanceof Collection<?> other
                && !(isOrdered(set) && isOrdered(other))) {
            return set.size() == other.size()
                    && set.stream().allMatch(one -> other.stream().anyMatch(candidate -> isSame(one, candidate)));
        }
        if (original instanceof Collection<?> items && copy instanceof Collection<?> other) {
            return areSame(items.toArray(), other.toArray());
        }
        if (!isResult
                && (original instanceof Double || original instanceof Float)
                && !Double.isFinite(((Number) original).doubleValue())) {
            // JSON has no such number, and NaN would pass any comparison with a threshold.
            return false;
        }
        if (isResult
                && original instanceof Number
                && copy instanceof Number
                && original.getClass() != copy.getClass()) {
            return new BigDecimal(original.toString()).compareTo(new BigDecimal(copy.toString())) == 0;
        }
        return original.getClass() == copy.getClass() && hasSameState(original, copy);
    }

    private boolean hasSameState(Object original, Object copy) {
        if (original instanceof Object[] items) {
            return areSame(items, (Object[]) copy);
        }
        if (original instanceof Optional<?> optional) {
            return isSame(optional.orElse(null), ((Optional<?>) copy).orElse(null));
        }
        if (original instanceof ZonedDateTime time) {
            // JSON keeps the offset, but not the name of the zone.
            return time.toOffsetDateTime().equals(((ZonedDateTime) copy).toOffsetDateTime());
        }
        Class<?> type = original.getClass();
        if (type.isArray()
                || original instanceof Enum
                || type.getName()
                        .matches("(javax?|sun|tools\\.jackson|com\\.fasterxml|io\\.statehouse\\.client)\\..*")) {
            return Objects.deepEquals(original, copy);
        }
        if (!isResult && Signature.hasAnnotation(type, "Entity")) {
            // The copy is detached, so the method's changes to it would never be written.
            return false;
        }
        if (!visited.add(original)) {
            return true;
        }
        try {
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(
                    type, fields::add, field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic());
            return fields.stream()
                    .allMatch(field -> field.trySetAccessible()
                            ? isSame(ReflectionUtils.getField(field, original), ReflectionUtils.getField(field, copy))
                            : original.equals(copy));
        } finally {
            visited.remove(original);
        }
    }

    private static boolean isOrdered(Collection<?> items) {
        return items.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    private boolean areSame(Object[] originals, Object[] copies) {
        return originals.length == copies.length
                && IntStream.range(0, originals.length).allMatch(index -> isSame(originals[index], copies[index]));
    }
}
