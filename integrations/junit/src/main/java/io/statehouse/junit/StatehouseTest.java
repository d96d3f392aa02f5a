package io.statehouse.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts embedded nodes before the first test of a class and stops them after the last.
 *
 * <p>A parameter of type {@link io.statehouse.client.StatehouseClient} receives a client, with a separate namespace for
 * each test. A parameter of type {@link StatehouseExtension} receives the extension, through which a test can stop and
 * restart nodes.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(StatehouseExtension.class)
public @interface StatehouseTest {
    /** {@return the number of nodes: 1 for an in-memory node, or 3 for a replicated cluster} */
    int nodes() default 1;
}
