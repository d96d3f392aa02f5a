package io.statehouse.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Assign;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.Operator;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.Selection;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Finds the mistakes in an expression that SpEL would only report at a call, or would silently evaluate to false. */
final class ExpressionCheck {
    /** The names of the parameters that the expression reads. */
    final Set<String> parameters = new HashSet<>();

    /** Describes an operation whose result can be rounded or overflow; null if there is none. */
    @Nullable
    String inexact;

    private final Signature signature;
    private final Class<?> beanType;
    private final BeanFactory beans;

    ExpressionCheck(Signature signature, Class<?> beanType, BeanFactory beans) {
        this.signature = signature;
        this.beanType = beanType;
        this.beans = beans;
    }

    /**
     * Returns the class of an expression's value, or {@code Object} if that cannot be told.
     *
     * @throws IllegalArgumentException if the expression is wrong
     */
    Class<?> typeOf(SpelNode root) {
        return typeOf(root, beanType, beanType);
    }

    /**
     * @param owner the class on which a property or a method is looked up
     * @param scope the class on which the arguments of a method are evaluated
     */
    private Class<?> typeOf(SpelNode node, Class<?> owner, Class<?> scope) {
        if (node instanceof CompoundExpression) {
            Class<?> type = owner;
            for (int index = 0; index < node.getChildCount(); index++) {
                type = typeOf(node.getChild(index), type, scope);
            }
            return type;
        }
        // A selection, a projection and an index have their own scope, and a type's name is no expression.
        Class<?> inner = node instanceof Selection
                        || node instanceof Projection
                        || node instanceof Indexer
                        || node instanceof InlineMap
                ? Object.class
                : scope;
        List<Class<?>> operands = new ArrayList<>();
        for (int index = 0; index < node.getChildCount(); index++) {
            operands.add(typeOf(node.getChild(index), inner, inner));
        }
        if (node instanceof Operator operator && operands.size() == 2) {
            noteIfInexact(operator, operands.get(0), operands.get(1));
            return operation(operator, operands.get(0), operands.get(1));
        }
        return ClassUtils.resolvePrimitiveIfNecessary(term(node, owner));
    }

    private Class<?> term(SpelNode node, Class<?> owner) {
        if (node instanceof Literal literal) {
            Object value = literal.getLiteralValue().getValue();
            return value == null ? Object.class : value.getClass();
        }
        if (node instanceof VariableReference) {
            return variable(node.toStringAST().substring(1));
        }
        if (node instanceof BeanReference) {
            String name = node.toStringAST().substring(1).replace("'", "");
            Assert.isTrue(beans.containsBean(name), "there is no bean " + name);
        }
        Assert.isTrue(!(node instanceof Assign), "it assigns a value; compare with ==");
        if (isOpen(owner)) {
            return Object.class;
        }
        if (node instanceof PropertyOrFieldReference property) {
            return property(owner, property.getName());
        }
        if (node instanceof MethodReference call) {
            Assert.isTrue(
                    Stream.concat(Stream.of(owner.getMethods()), Stream.of(Object.class.getMethods()))
                            .anyMatch(one -> one.getName().equals(call.getName())),
                    owner.getSimpleName() + " has no public method " + call.getName());
        }
        return Object.class;
    }

    private Class<?> variable(String name) {
        if (name.equals("this") || name.equals("root")) {
            return Object.class;
        }
        parameters.add(name);
        return signature
                .slot(name)
                .orElseThrow(() -> new IllegalArgumentException("the method has no parameter " + name))
                .type()
                .toClass();
    }

    private Class<?> property(Class<?> owner, String name) {
        for (String accessor :
                List.of("get" + StringUtils.capitalize(name), "is" + StringUtils.capitalize(name), name)) {
            Method method = ClassUtils.getMethodIfAvailable(owner, accessor);
            if (method != null) {
                return method.getReturnType();
            }
        }
        return Stream.of(owner.getFields())
                .filter(field -> field.getName().equals(name))
                .<Class<?>>map(Field::getType)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(owner.getSimpleName() + " has no public property "
                        + name + (signature.slot(name).isPresent() ? "; the parameter is #" + name : "")));
    }

    private static Class<?> operation(Operator operator, Class<?> left, Class<?> right) {
        String name = operator.getOperatorName();
        if (Set.of("==", "!=", "<", "<=", ">", ">=").contains(name)) {
            Assert.isTrue(
                    isOpen(left)
                            || isOpen(right)
                            || left.isAssignableFrom(right)
                            || right.isAssignableFrom(left)
                            || (Number.class.isAssignableFrom(left) && Number.class.isAssignableFrom(right)),
                    "it compares a " + left.getSimpleName() + " with a " + right.getSimpleName() + remedy(left, right));
            Assert.isTrue(
                    name.equals("==")
                            || name.equals("!=")
                            || !(isNumericText(operator, 0) || isNumericText(operator, 1)),
                    "it orders numbers as text, where '1000' is below '500'; compare numbers");
            return Boolean.class;
        }
        return name.equals("+") && (left == String.class || right == String.class) ? String.class : Object.class;
    }

    private static String remedy(Class<?> left, Class<?> right) {
        if (left.isEnum() || right.isEnum()) {
            return "; use name()";
        }
        boolean hasNumber = Number.class.isAssignableFrom(left) || Number.class.isAssignableFrom(right);
        return hasNumber && (left == String.class || right == String.class)
                ? "; convert the text, as in new java.math.BigDecimal(#amount)"
                : "";
    }

    private void noteIfInexact(Operator operator, Class<?> left, Class<?> right) {
        if (operator.getLeftOperand() instanceof Literal && operator.getRightOperand() instanceof Literal) {
            return;
        }
        String name = operator.getOperatorName();
        List<Class<?>> types = List.of(left, right);
        if (name.equals("/") && (types.contains(BigDecimal.class) || !types.contains(Double.class))) {
            inexact = "SpEL rounds the quotient " + operator.toStringAST() + "; multiply the other side instead";
        } else if (Set.of("+", "*").contains(name)
                && Set.of(Integer.class, Short.class).containsAll(types)) {
            inexact = operator.toStringAST() + " can overflow an int; use a long, as in 1L * #a " + name + " #b";
        }
    }

    private static boolean isNumericText(Operator operator, int operand) {
        return operator.getChild(operand) instanceof Literal literal
                && literal.getLiteralValue().getValue() instanceof String text
                && text.matches("-?\\d+(\\.\\d+)?");
    }

    /** Returns whether the value's own class may have more members than its declared one. */
    private static boolean isOpen(Class<?> type) {
        return type == Object.class || type.isArray() || (type.isSealed() && !type.isEnum());
    }
}
