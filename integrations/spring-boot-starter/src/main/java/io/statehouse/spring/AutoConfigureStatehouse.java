package io.statehouse.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.test.context.TestPropertySource;

/**
 * Gives a {@code @SpringBootTest} an in-memory node, whatever the application's properties name. {@code NOT_DONE} then counts
 * without waiting for {@link Guarded#settleAfter}.
 *
 * <p>After each test, the namespace is erased, except for the limits that it had before the test. Tests that run concurrently
 * in one application context share their keys.
 *
 * <p>It needs the test dependency {@code io.statehouse:statehouse-node}, or a node in {@code STATEHOUSE_TEST_ADDRESS}.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestPropertySource(properties = "statehouse.test=true")
public @interface AutoConfigureStatehouse {}
