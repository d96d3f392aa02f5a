package io.statehouse.spring;

import io.statehouse.client.Json;
import io.statehouse.client.runs.DeclaredCall;
import io.statehouse.client.runs.Finding;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.ToolArguments;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.Assert;

/** The checked declaration of one bean's guarded method. It turns a snapshot into the call that the cluster decides. */
final class GuardedMethod {
    final String beanName;
    final Method method;
    final String name;
    final Guarded annotation;
    final Signature signature;
    final boolean isMcpTool;

    /** Whether a framework calls it for a model. */
    final boolean isTool;

    /** Whether the application can finish its calls without their callers. */
    final boolean isServed;

    /** Why only a caller can finish its calls, or null if nothing requires one. */
    final @Nullable String needsCaller;

    private final GuardExpression key;
    private final @Nullable GuardExpression approval;
    private final @Nullable GuardExpression receiver;
    private final Map<String, GuardExpression> labels = new HashMap<>();
    private final @Nullable Lookup lookup;
    private final Set<String> notes;
    private final Duration approvalTimeToLive;
    private final Duration settleAfter;
    private final Duration keep;

    /** @throws IllegalArgumentException if the declaration is wrong */
    GuardedMethod(
            String beanName,
            Class<?> beanType,
            Method method,
            Guarded annotation,
            ConfigurableBeanFactory beans,
            Supplier<JsonMapping> mapping) {
        UnaryOperator<String> resolved = text -> Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
        this.beanName = beanName;
        this.method = method;
        this.annotation = annotation;
        this.name = annotation.name().isEmpty() ? method.getName() : resolved.apply(annotation.name());
        this.isMcpTool = isAnnotated(method, "McpTool");
        this.isTool = isMcpTool || isAnnotated(method, "Tool");
        Assert.isTrue(isInterceptable(method), "it is private, static or final, so a proxy cannot intercept it");
        this.signature = new Signature(name, method, beanType, Set.copyOf(List.of(annotation.ignore())), mapping);
        this.notes = Set.copyOf(List.of(annotation.notes()));
        BiFunction<String, String, GuardExpression> parsed = (attribute, text) ->
                new GuardExpression(attribute + " of " + name, resolved.apply(text), signature, beanType, beans);
        this.key = parsed.apply("key", annotation.key()).requireId();
        this.approval = annotation.approval().isEmpty()
                ? null
                : parsed.apply("approval", annotation.approval()).requireCondition();
        this.receiver = annotation.receiver().isEmpty()
                ? null
                : parsed.apply("receiver", annotation.receiver()).requireId();
        for (String label : annotation.labels()) {
            String[] parts = label.split("=", 2);
            Assert.isTrue(parts.length == 2, "the label '" + label + "' must have the form name=expression");
            labels.put(parts[0].strip(), parsed.apply("label", parts[1].strip()).requireId());
        }
        this.lookup = annotation.reconcile().isEmpty() ? null : Lookup.of(annotation.reconcile(), beanType, signature);
        this.approvalTimeToLive = duration(resolved.apply(annotation.approvalTimeToLive()));
        this.settleAfter = duration(resolved.apply(annotation.settleAfter()));
        this.keep = duration(resolved.apply(annotation.keep()));
        boolean isSingleton = beans.containsBean(beanName) && beans.isSingleton(beanName);
        this.needsCaller = isSingleton ? neededHandle() : "its bean is not a singleton";
        this.isServed = annotation.executeApproved() && needsCaller == null;
        Assert.isTrue(
                isSingleton || receiver != null,
                "its bean is not a singleton, so its objects would share their results and approvals; set receiver");
        requireKnownNames();
        requireBoundContexts();
        var _ = limited(Guard.perCall());
    }

    static boolean isInterceptable(Method method) {
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0;
    }

    boolean isSafe(Exception error) {
        return Stream.of(annotation.safeErrors()).anyMatch(type -> type.isInstance(error));
    }

    /** Returns the identity of a bean, or null if the annotation declares none. */
    @Nullable
    String receiverOf(Object target) {
        return receiver == null ? null : receiver.id(target, Map.of());
    }

    /**
     * @param proxy supplies the object on which to call {@code reconcile}
     * @param given the caller's arguments, of which only the handles are used
     * @param caller the user of an MCP request
     */
    DeclaredCall describe(
            Json snapshot,
            Object target,
            Supplier<Object> proxy,
            @Nullable Object[] given,
            @Nullable String caller,
            CallerLabels thread) {
        Function<ToolArguments, Map<String, @Nullable Object>> copy =
                arguments -> signature.rebuild(arguments.json(), given);
        // The order of a map's entries does not identify a call, so it must not change the key.
        Guard guard = Guard.perKey(arguments -> thread.scoped(
                keyOf(target, signature.rebuild(SetOrder.byName(arguments.json().toJava()), given))));
        GuardExpression condition = approval;
        if (condition != null) {
            // A failure here leaves no run behind.
            var _ = condition.test(target, signature.rebuild(snapshot, given));
            guard = guard.approval(arguments -> condition.test(target, copy.apply(arguments)));
        }
        Lookup finder = lookup;
        if (finder != null) {
            guard = guard.reconcile(arguments ->
                    Objects.equals(receiverOf(target), receiver == null ? null : arguments.text(Signature.RECEIVER))
                            ? finder.ask(proxy.get(), target, copy.apply(arguments))
                                    .converted(found -> signature.stored(found, isTool))
                            : Finding.UNKNOWN);
        }
        Map<String, String> values = new HashMap<>(thread.toMap());
        labels.forEach((label, source) -> values.put(label, source.id(target, signature.rebuild(snapshot, given))));
        if (caller != null) {
            values.put("user", caller);
        }
        return new DeclaredCall(
                name,
                limited(isMcpTool && !annotation.sharedKey() ? guard.perUser() : guard),
                snapshot,
                notes,
                values,
                isServed);
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + " of the bean " + beanName;
    }

    private String keyOf(Object target, Map<String, @Nullable Object> arguments) {
        for (String parameter : key.parameters) {
            if (arguments.get(parameter) == null) {
                throw new GuardException(
                        "the key of " + name + " reads " + parameter + ", which is null; the method was not run");
            }
        }
        return key.id(target, arguments);
    }

    private Guard limited(Guard given) {
        Guard guard = given.approvalTimeToLive(approvalTimeToLive)
                .settleAfter(settleAfter)
                .keep(keep)
                .safeError(MethodEntry.NotEntered.class);
        for (Class<? extends Exception> type : annotation.safeErrors()) {
            guard = guard.safeError(type);
        }
        return guard;
    }

    private boolean isRead(Signature.Slot slot) {
        return Stream.concat(Stream.of(key, approval), labels.values().stream())
                .anyMatch(expression -> expression != null && expression.parameters.contains(slot.name()));
    }

    private void requireKnownNames() {
        Stream.concat(notes.stream(), Stream.of(annotation.ignore()))
                .forEach(one -> Assert.isTrue(
                        signature.slot(one).isPresent(),
                        "notes or ignore names " + one + ", but the method has no such parameter"));
        Assert.isTrue(
                !key.parameters.isEmpty() || annotation.key().matches(".*[(@].*") || receiver != null,
                "its key reads no parameter, so only its first call would run");
        Assert.isTrue(
                Collections.disjoint(key.parameters, notes),
                "its key reads a parameter that notes declares as free text");
        Assert.isTrue(
                receiver == null
                        || (receiver.parameters.isEmpty()
                                && signature.slot(Signature.RECEIVER).isEmpty()),
                "receiver must read only the bean, and no parameter may be named self");
    }

    private @Nullable String neededHandle() {
        return signature.slots.stream()
                .filter(slot -> slot.isHandle() && (isRead(slot) || !slot.isOptional()))
                .findFirst()
                .map(slot -> isRead(slot)
                        ? "an expression reads its parameter " + slot.name() + ", which is not stored"
                        : "its parameter " + slot.name()
                                + " is not stored (declare it @Nullable if the effect does not depend on it)")
                .orElse(null);
    }

    /** A label is no substitute for the key: it separates approvals, but not results. */
    private void requireBoundContexts() {
        for (String context : signature.undeclaredContexts) {
            Assert.isTrue(
                    key.parameters.contains(context),
                    "no approval binds its parameter " + context + ", so a caller with another context would use this"
                            + " one's approval and result; if the method takes a tenant or an account from it, read that"
                            + " in the key, and otherwise set ignore = \"" + context + "\"; to keep an approval for its"
                            + " own user, read that user in labels = \"user=...\"");
        }
    }

    private static Duration duration(String text) {
        return DurationStyle.detectAndParse(text, ChronoUnit.SECONDS);
    }

    private static boolean isAnnotated(Method method, String simpleName) {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
                .anyMatch(one -> one.getType().getSimpleName().equals(simpleName));
    }
}
