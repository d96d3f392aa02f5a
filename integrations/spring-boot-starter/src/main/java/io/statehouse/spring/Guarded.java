package io.statehouse.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method at most once per key, with exactly the arguments that were checked and approved.
 *
 * <p>The expressions are SpEL. They name the method's parameters as {@code #name}, and their root object is the bean. All
 * attributes that are text may contain property placeholders.
 *
 * <p>A call throws {@link io.statehouse.client.runs.RunPausedException} while it waits for an approval or its outcome is
 * unknown, and {@link io.statehouse.client.runs.CallRefusedException} if it was refused or its key was used with other
 * arguments. A repeated call gets the stored result, or {@link io.statehouse.client.runs.ResultUnavailableException}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Guarded {
    /** {@return the expression of the business key, such as {@code #invoice}} It must give text, a number, a UUID or a date, or join them with separators, as in {@code #shop + '/' + #order}. */
    String key();

    /** {@return the expression that selects the calls that wait for a person, such as {@code #amount > 500} or {@code true}} */
    String approval() default "";

    /**
     * {@return the name of the bean's method that looks up an unknown outcome} It takes any of the guarded method's parameters
     * by name, and returns a {@link io.statehouse.client.runs.Finding}.
     */
    String reconcile() default "";

    /** {@return the exceptions that prove that nothing happened} After any other, the outcome is unknown. */
    Class<? extends Exception>[] safeErrors() default {};

    /** {@return whether a rollback cannot undo the effect} Only then may the method join a caller's transaction. */
    boolean external() default false;

    /** {@return the name in keys, approvals and holds; by default the method's} */
    String name() default "";

    /** {@return labels as {@code name=expression}, such as {@code user=#customer}} */
    String[] labels() default {};

    /**
     * {@return the parameters that are handles} They are passed on, but neither shown nor compared. A framework's context,
     * such as a {@code ToolContext}, must be listed here unless the key reads every value of it that decides the effect, as in
     * {@code #context.context['tenant'] + '/' + #order}.
     */
    String[] ignore() default {};

    /** {@return the parameters with free text, which is shown and stored, but not compared} */
    String[] notes() default {};

    /** {@return the expression that identifies the bean, if its class has several} It is shown and compared as {@code self}. */
    String receiver() default "";

    /** {@return whether the application finishes approved and crashed calls by itself} Otherwise only a repeated call does. */
    boolean executeApproved() default true;

    /** {@return whether the key of an MCP tool runs once among all callers, instead of once for each} */
    boolean sharedKey() default false;

    /** {@return how long a request for approval is valid} */
    String approvalTimeToLive() default "7d";

    /** {@return how long a request that failed may still take effect} {@code NOT_DONE} counts only after this time. */
    String settleAfter() default "30s";

    /** {@return how long a key and its result are kept} */
    String keep() default "30d";
}
