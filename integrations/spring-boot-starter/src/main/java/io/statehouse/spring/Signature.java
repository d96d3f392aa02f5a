package io.statehouse.spring;

import io.statehouse.client.Json;
import io.statehouse.client.runs.DeclaredCall;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.ResultUnavailableException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;

/**
 * Converts the arguments and the result of a guarded method to JSON and back.
 *
 * <p>{@code pay("A-1", new BigDecimal("900"))} is converted once, to {@code {"invoice": "A-1", "amount": 900}}. If rebuilding
 * that gives anything but the caller's arguments, the call is refused. From then on, the caller's objects are not read again:
 * each expression and the method get a copy of their own.
 */
final class Signature {
    /** The argument under which the bean's identity is shown. */
    static final String RECEIVER = "self";

    static final String UNFINISHED_REMEDY = ", whose work would outlast the claim; return a finished value";

    /** The only member of a stored result whose type cannot be rebuilt. */
    private static final String UNREBUILT = "statehouse:result";

    private static final Log LOG = LogFactory.getLog(Signature.class);

    /** The contexts that tool frameworks pass, which differ between a call and its repeat. */
    private static final Pattern CONTEXTS = Pattern.compile("org\\.springframework\\.ai\\.chat\\.model\\.ToolContext"
            + "|(io\\.modelcontextprotocol\\.(server|common)|org\\.springframework\\.ai\\.mcp|org\\.springaicommunity\\.mcp"
            + "|dev\\.langchain4j\\.invocation)\\..*");

    /** The results whose work may outlast the claim. */
    private static final Set<String> UNFINISHED = Set.of(
            "java.util.concurrent.Future",
            "java.util.concurrent.CompletionStage",
            "java.util.concurrent.Callable",
            "java.util.concurrent.Flow$Publisher",
            "java.util.function.Supplier",
            "java.util.stream.BaseStream",
            "java.util.Iterator",
            "java.lang.Runnable",
            "org.reactivestreams.Publisher",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody",
            "kotlin.coroutines.Continuation");

    /** @param isOptional whether a handle may be null */
    record Slot(String name, ResolvableType type, boolean isHandle, boolean isOptional) {}

    /** Carries the JSON of a tool's stored result, which is all that a model or an MCP client needs. */
    static final class Unrebuilt extends Exception {
        private static final long serialVersionUID = 1L;

        final transient Json form;

        Unrebuilt(Json form) {
            super(null, null, false, false);
            this.form = form;
        }
    }

    final List<Slot> slots = new ArrayList<>();

    /** The parameters that are handles only because of their type, and so may carry data that decides the effect. */
    final List<String> undeclaredContexts = new ArrayList<>();

    private final String function;
    private final Type resultType;
    private final Supplier<JsonMapping> mapping;

    /** @throws IllegalArgumentException if no call of the method could be bound */
    Signature(String function, Method method, Class<?> beanType, Set<String> ignored, Supplier<JsonMapping> mapping) {
        this.function = function;
        this.mapping = mapping;
        this.resultType = GenericTypeResolver.resolveType(method.getGenericReturnType(), beanType);
        List<String> names = names(method);
        for (int index = 0; index < names.size(); index++) {
            Parameter parameter = method.getParameters()[index];
            boolean isIgnored = ignored.contains(names.get(index));
            boolean isContext = CONTEXTS.matcher(parameter.getType().getName()).matches();
            boolean isHandle = isIgnored || isContext || hasAnnotation(parameter, "McpProgressToken");
            if (isContext && !isIgnored) {
                undeclaredContexts.add(names.get(index));
            }
            boolean isOptional =
                    hasAnnotation(parameter, "Nullable") || hasAnnotation(parameter.getAnnotatedType(), "Nullable");
            Assert.isTrue(
                    isHandle || !hasAnnotation(parameter.getType(), "Entity"),
                    "its parameter " + names.get(index)
                            + " is an entity, whose copy would be detached; pass its id and the values that the approver must see");
            Assert.isTrue(
                    !parameter.getType().getName().equals("kotlin.coroutines.Continuation"),
                    "it is a suspending function, whose work would outlast the claim");
            slots.add(new Slot(
                    names.get(index),
                    ResolvableType.forType(GenericTypeResolver.resolveType(parameter.getParameterizedType(), beanType)),
                    isHandle,
                    isOptional));
        }
        Assert.isTrue(!isUnfinished(resultType), "it returns a " + resultType.getTypeName() + UNFINISHED_REMEDY);
    }

    static List<String> names(Method method) {
        if (method.getParameterCount() == 0) {
            return List.of();
        }
        @Nullable String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
        if (names == null) {
            throw new IllegalArgumentException(
                    "the parameters of " + method.getName() + " have no names; compile with -parameters");
        }
        return Stream.of(names).map(String::valueOf).toList();
    }

    static boolean hasAnnotation(AnnotatedElement element, String simpleName) {
        return Stream.of(element.getAnnotations())
                .anyMatch(one -> one.annotationType().getSimpleName().equals(simpleName));
    }

    Optional<Slot> slot(String name) {
        return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
    }

    /** @throws GuardException if an argument cannot be rebuilt */
    Json snapshot(@Nullable Object[] arguments, @Nullable String receiver) {
        Map<String, Object> members = new LinkedHashMap<>();
        if (receiver != null) {
            members.put(RECEIVER, receiver);
        }
        for (int index = 0; index < slots.size(); index++) {
            if (!slots.get(index).isHandle()) {
                members.put(slots.get(index).name(), converted(slots.get(index), arguments[index]));
            }
        }
        return Json.of(members);
    }

    /** Returns a new copy of a snapshot's arguments, in the order of the parameters, with the handles of {@code given}. */
    Map<String, @Nullable Object> rebuild(Json snapshot, @Nullable Object[] given) {
        Map<String, @Nullable Object> members = snapshot.toMap();
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (int index = 0; index < slots.size(); index++) {
            Slot slot = slots.get(index);
            Object form = members.get(slot.name());
            Object value = form == null && slot.type().toClass() != Optional.class
                    ? null
                    : mapping.get().read(Json.of(form).text(), slot.type().getType());
            values.put(slot.name(), slot.isHandle() ? given[index] : value);
        }
        return values;
    }

    /** The effect has happened, so a result that cannot be rebuilt must not fail the call. */
    Json stored(@Nullable Object result, boolean isTool) {
        if (result == null) {
            return Json.NULL;
        }
        Throwable cause = null;
        Json form = null;
        try {
            form = Json.parse(mapping.get().write(result, resultType));
            if (McpCalls.isWireForm(result)
                    || Equivalence.ofResults(result, mapping.get().read(form.text(), resultType))) {
                return form;
            }
        } catch (RuntimeException | StackOverflowError failure) {
            cause = failure;
        }
        if (isTool && form != null) {
            return Json.of(Map.of(UNREBUILT, form));
        }
        String reason = "Jackson cannot rebuild a " + result.getClass().getName() + " as " + resultType.getTypeName();
        LOG.warn("A repeated call of " + function + " will throw ResultUnavailableException: " + reason, cause);
        return DeclaredCall.withoutResult(reason);
    }

    @Nullable
    Object result(Json stored) {
        if (stored.toJava() instanceof Map<?, ?> members && members.keySet().equals(Set.of(UNREBUILT))) {
            Json form = Json.of(members.get(UNREBUILT));
            throw new ResultUnavailableException(
                    function + " was already executed, and returned " + form.text(), new Unrebuilt(form));
        }
        try {
            return resultType.equals(void.class) ? null : mapping.get().read(stored.text(), resultType);
        } catch (RuntimeException failure) {
            throw new ResultUnavailableException(
                    function + " was already executed, but its stored result is not a " + resultType.getTypeName(),
                    failure);
        }
    }

    private Json converted(Slot slot, @Nullable Object value) {
        if (value == null) {
            return Json.NULL;
        }
        Throwable cause = null;
        try {
            Type type = slot.type().getType();
            Object form = withExactDecimals(
                    Json.parse(mapping.get().write(value, type)).toJava());
            if (Equivalence.ofArguments(value, mapping.get().read(Json.of(form).text(), type))) {
                return SetOrder.sorted(form, sorted -> isRebuilt(value, sorted, type));
            }
        } catch (RuntimeException | StackOverflowError failure) {
            cause = failure;
        }
        if (value instanceof Number number && !Double.isFinite(number.doubleValue())) {
            throw new GuardException("the argument " + slot.name() + " of " + function + " is not a finite number");
        }
        var refusal = new GuardException(
                "the argument " + slot.name() + " of " + function + " ("
                        + value.getClass().getName()
                        + ") does not survive a round trip through Jackson as " + slot.type()
                        + ", so it would not be what was checked;"
                        + " pass a record, or pass its id and load it in the method. Only a handle, such as a client, belongs in ignore");
        refusal.initCause(cause);
        throw refusal;
    }

    private boolean isRebuilt(Object value, Json form, Type type) {
        try {
            return Equivalence.ofArguments(value, mapping.get().read(form.text(), type));
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    /** Digests treat a decimal as a double, so one with more digits becomes text. */
    private static @Nullable Object withExactDecimals(@Nullable Object form) {
        if (form instanceof Map<?, ?> members) {
            Map<Object, @Nullable Object> exact = new LinkedHashMap<>();
            members.forEach((name, member) -> exact.put(name, withExactDecimals(member)));
            return exact;
        }
        if (form instanceof List<?> items) {
            return items.stream().map(Signature::withExactDecimals).collect(Collectors.toCollection(ArrayList::new));
        }
        return form instanceof BigDecimal number
                        && BigDecimal.valueOf(number.doubleValue()).compareTo(number) != 0
                ? number.toString()
                : form;
    }

    static boolean isUnfinished(Type type) {
        if (type instanceof ParameterizedType generic) {
            return isUnfinished(generic.getRawType())
                    || Stream.of(generic.getActualTypeArguments()).anyMatch(Signature::isUnfinished);
        }
        return type instanceof Class<?> plain
                && (UNFINISHED.contains(plain.getName())
                        || Stream.concat(Stream.of(plain.getInterfaces()), Stream.ofNullable(plain.getSuperclass()))
                                .anyMatch(Signature::isUnfinished));
    }
}
