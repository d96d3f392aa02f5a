package io.statehouse.spring;

import io.statehouse.client.runs.GuardException;
import java.math.BigDecimal;
import java.time.temporal.Temporal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.expression.TypeComparator;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.OpMinus;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeComparator;
import org.springframework.util.Assert;

/** One expression of a {@link Guarded} annotation. */
final class GuardExpression {
    /** SpEL orders null before everything, so a missing amount would need no approval. */
    private static final TypeComparator WITHOUT_NULLS = new StandardTypeComparator() {
        @Override
        public int compare(@Nullable Object left, @Nullable Object right) {
            Assert.isTrue(left != null && right != null, "it compares null");
            return super.compare(left, right);
        }
    };

    /** The names of the parameters that it reads. */
    final Set<String> parameters;

    private final String description;
    private final SpelExpression expression;
    private final ExpressionCheck check;
    private final Class<?> type;
    private final BeanFactory beans;

    /** @throws IllegalArgumentException if the expression is wrong */
    GuardExpression(String attribute, String text, Signature signature, Class<?> beanType, BeanFactory beans) {
        this.description = "the " + attribute + " '" + text + "'";
        this.beans = beans;
        try {
            expression =
                    new SpelExpressionParser().parseRaw(signature.slot(text).isPresent() ? "#" + text : text);
            check = new ExpressionCheck(signature, beanType, beans);
            type = check.typeOf(expression.getAST());
            parameters = Set.copyOf(check.parameters);
        } catch (RuntimeException wrong) {
            throw new IllegalArgumentException(description + " is wrong: " + wrong.getMessage(), wrong);
        }
    }

    GuardExpression requireCondition() {
        Assert.isTrue(
                type.isAssignableFrom(Boolean.class),
                description + " is a " + type.getSimpleName() + "; it must be true or false");
        Assert.isNull(check.inexact, () -> description + " could miss a large amount: " + check.inexact);
        return this;
    }

    GuardExpression requireId() {
        boolean followsValue = false;
        for (SpelNode part : parts(expression.getAST())) {
            Class<?> own = check.typeOf(part);
            Assert.isTrue(
                    own == Object.class || own.isInterface() || isId(own),
                    () -> wrongPart(part, "a " + own.getSimpleName()));
            if (part instanceof StringLiteral text
                    && "".equals(text.getLiteralValue().getValue())) {
                continue;
            }
            boolean isValue = !(part instanceof StringLiteral);
            Assert.isTrue(
                    !(part instanceof OpMinus) && !(isValue && followsValue),
                    description
                            + " combines two values without a separator, so different values would give the same result;"
                            + " join them as in #a + '/' + #b");
            followsValue = isValue;
        }
        return this;
    }

    boolean test(Object bean, Map<String, @Nullable Object> arguments) {
        if (evaluate(expression.getAST(), bean, arguments) instanceof Boolean answer) {
            return answer;
        }
        throw new GuardException(description + " is neither true nor false, so the method was not run");
    }

    /** Returns the value as text. SpEL's own concatenation would accept null, and any object's {@code toString}. */
    String id(Object bean, Map<String, @Nullable Object> arguments) {
        return parts(expression.getAST()).stream()
                .map(part -> textOf(part, evaluate(part, bean, arguments)))
                .collect(Collectors.joining());
    }

    /** The text of any other object might differ between a call and its repeat. */
    private String textOf(SpelNode part, @Nullable Object value) {
        if (value == null || !isId(value.getClass())) {
            throw new GuardException(wrongPart(
                    part, value == null ? "null" : "a " + value.getClass().getName()));
        }
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        return value instanceof BigDecimal number ? number.stripTrailingZeros().toPlainString() : value.toString();
    }

    private String wrongPart(SpelNode part, String found) {
        return "in " + description + ", " + part.toStringAST() + " is " + found
                + "; it must be text, a number, a UUID or a date";
    }

    private @Nullable Object evaluate(SpelNode node, Object bean, Map<String, @Nullable Object> arguments) {
        var context = new StandardEvaluationContext(bean);
        context.setBeanResolver(new BeanFactoryResolver(beans));
        context.setTypeComparator(WITHOUT_NULLS);
        arguments.forEach(context::setVariable);
        try {
            return node.getValue(new ExpressionState(context));
        } catch (RuntimeException failure) {
            var refusal =
                    new GuardException(description + " failed, so the method was not run: " + failure.getMessage());
            refusal.initCause(failure);
            throw refusal;
        }
    }

    /** Returns the operands of a concatenation, or else the node. */
    private static List<SpelNode> parts(SpelNode node) {
        return node instanceof OpPlus && node.getChildCount() == 2
                ? Stream.concat(parts(node.getChild(0)).stream(), parts(node.getChild(1)).stream())
                        .toList()
                : List.of(node);
    }

    private static boolean isId(Class<?> type) {
        return Stream.of(CharSequence.class, Number.class, UUID.class, Enum.class, Temporal.class)
                .anyMatch(one -> one.isAssignableFrom(type));
    }
}
