package io.statehouse.proto.agent;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Annotations that say how a record maps to JSON. */
public final class Wire {
    private Wire() {}

    /** A nullable result member that is left out, instead of being written as null. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Omitted {}

    /** A record whose members are written in place of the component, without a nested object. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Inline {}

    /** A string parameter that must not be empty. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface NotEmpty {}

    /** The upper limit of an integer parameter. Integer parameters are never negative. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Max {
        /** Returns the largest accepted value. */
        long value();
    }

    /** The possible types of a {@link RawJson} component whose exact text must be preserved. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface As {
        /** Returns the alternatives. */
        Class<?>[] value();
    }

    /** A nested parameter object that rejects unknown members, as every method does at the top level. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface Closed {}
}
