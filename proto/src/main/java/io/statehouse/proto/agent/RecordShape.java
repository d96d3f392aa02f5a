package io.statehouse.proto.agent;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shape of a record: a JSON object with fixed members. */
public final class RecordShape implements Shape {
    private static final ClassValue<RecordShape> SHAPES = new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
            return new RecordShape(type);
        }
    };

    private final Class<?> type;
    private final Constructor<?> constructor;
    private final List<Member> components;
    private final List<Member> members;
    private final List<String> names;
    private final boolean isClosed;

    private RecordShape(Class<?> type) {
        RecordComponent[] declared = type.getRecordComponents();
        this.type = type;
        this.components = Arrays.stream(declared).map(Member::of).toList();
        this.members = components.stream()
                .flatMap(one -> one.isInline ? ((RecordShape) one.shape).members.stream() : Stream.of(one))
                .toList();
        this.names = members.stream().map(Member::name).toList();
        this.isClosed = type.isAnnotationPresent(Wire.Closed.class);
        try {
            this.constructor = type.getConstructor(
                    Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type + " is not public", e);
        }
    }

    public static RecordShape of(Class<?> type) {
        return SHAPES.get(type);
    }

    public Class<?> type() {
        return type;
    }

    /** Returns the record's components, in which an inline record counts as one. */
    public List<Member> components() {
        return components;
    }

    /** Returns the members of the JSON object in order, with inline records expanded. */
    public List<Member> members() {
        return members;
    }

    /** Returns the names of the {@link #members}. */
    public List<String> names() {
        return names;
    }

    /** Returns whether unknown members are an error in a request. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Creates a record, with the value that {@code values} returns for each of its {@link #members}. */
    public Object create(Function<Member, @Nullable Object> values) {
        @Nullable Object[] arguments = new Object[components.size()];
        for (int index = 0; index < arguments.length; index++) {
            Member member = components.get(index);
            arguments[index] = member.isInline ? ((RecordShape) member.shape).create(values) : values.apply(member);
        }
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + type, e);
        }
    }

    /** Passes each of the {@link #members} of a record to {@code action}, with its value. */
    public void forEach(Object record, BiConsumer<Member, @Nullable Object> action) {
        for (Member member : components) {
            Object value;
            try {
                value = member.accessor.invoke(record);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + member.accessor, e);
            }
            if (member.isInline) {
                ((RecordShape) member.shape).forEach(value, action);
            } else {
                action.accept(member, value);
            }
        }
    }

    /**
     * A record component with its {@link Wire} annotations.
     *
     * @param name the name in JSON
     */
    public record Member(
            String name,
            Shape shape,
            boolean isNullable,
            boolean isOmitted,
            boolean isInline,
            boolean isNotEmpty,
            long max,
            Method accessor) {

        private static Member of(RecordComponent component) {
            Wire.As as = component.getAnnotation(Wire.As.class);
            Wire.Max max = component.getAnnotation(Wire.Max.class);
            AnnotatedType type = component.getAnnotatedType();
            return new Member(
                    component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT),
                    as == null
                            ? shapeOf(type)
                            : new Raw(Arrays.stream(as.value()).map(Shape::of).toList()),
                    type.isAnnotationPresent(Nullable.class),
                    component.isAnnotationPresent(Wire.Omitted.class),
                    component.isAnnotationPresent(Wire.Inline.class),
                    component.isAnnotationPresent(Wire.NotEmpty.class),
                    max == null ? Long.MAX_VALUE : max.value(),
                    component.getAccessor());
        }

        private static Shape shapeOf(AnnotatedType type) {
            if (!(type instanceof AnnotatedParameterizedType generic)) {
                return Shape.of((Class<?>) type.getType());
            }
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            return ((ParameterizedType) generic.getType()).getRawType() == List.class
                    ? new ListOf(shapeOf(arguments[0]), arguments[0].isAnnotationPresent(Nullable.class))
                    : new MapOf(shapeOf(arguments[1]));
        }
    }
}
