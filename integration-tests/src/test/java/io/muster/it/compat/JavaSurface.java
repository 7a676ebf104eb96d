package io.muster.it.compat;

import com.google.common.reflect.TypeToken;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The baseline lines of a Java type: everything that callers and implementers compile and link against. */
final class JavaSurface {
    private JavaSurface() {}

    static Set<String> of(Class<?> type) {
        String name = type.getName();
        Set<String> lines =
                new TreeSet<>(Set.of(name, name + " is " + kind(type) + variables(type.getTypeParameters())));
        boolean isOpen = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
        if (isOpen) {
            lines.add(name + " is extensible");
        }
        if (!Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
            lines.add(name + " is instantiable");
        }
        if (type.isRecord()) { // one line, because a record pattern names every component in order
            lines.add(Stream.of(type.getRecordComponents())
                    .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
                    .collect(Collectors.joining(", ", name + " has components (", ")")));
        }
        for (TypeToken<?> parent : TypeToken.of(type).getTypes()) {
            Class<?> raw = parent.getRawType();
            if (raw != type
                    && raw != Object.class
                    && Modifier.isPublic(raw.getModifiers())
                    && !isJdkDetail(raw, type)) {
                lines.add(name + " extends " + parent);
            }
        }
        visible(type.getConstructors(), type.getDeclaredConstructors())
                .forEach(constructor -> lines.add(name + " new" + parameters(constructor) + traits(constructor)));
        visible(type.getFields(), type.getDeclaredFields())
                .forEach(field -> lines.add(name + " " + field.getName() + ": "
                        + field.getGenericType().getTypeName() + modifiers(field, Modifier.FINAL)));
        visible(type.getMethods(), type.getDeclaredMethods()).forEach(method -> {
            String call = method.getName() + parameters(method);
            if (!isOfJdk(method.getDeclaringClass())
                    && !call.matches("(toString|hashCode)\\(\\)|equals\\(java.lang.Object\\)")) {
                lines.add(
                        name + " " + call + ": " + method.getGenericReturnType().getTypeName() + traits(method)
                                + (isOpen && Modifier.isFinal(method.getModifiers()) ? " final" : ""));
            }
            if (isOpen && Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null) {
                lines.add(name + Baseline.REQUIRES + call);
            }
        });
        return lines;
    }

    /** The interfaces that a JDK class brings along differ between JDK versions. */
    private static boolean isJdkDetail(Class<?> parent, Class<?> type) {
        Class<?> base = type.getSuperclass();
        return parent.isInterface() && base != null && isOfJdk(base) && parent.isAssignableFrom(base);
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** Inherited members count, so one may move to a supertype. */
    private static <M extends Member> Stream<M> visible(M[] inherited, M[] declared) {
        return Stream.concat(Stream.of(inherited), Stream.of(declared))
                .filter(member ->
                        !member.isSynthetic() && (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
    }

    private static String kind(Class<?> type) {
        return type.isInterface() ? "interface" : "class";
    }

    private static String parameters(Executable executable) {
        return "(" + names(executable.getGenericParameterTypes()) + (executable.isVarArgs() ? "..." : "") + ")";
    }

    private static String traits(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return modifiers(executable, 0)
                + variables(executable.getTypeParameters())
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String modifiers(Member member, int more) {
        return (" " + Modifier.toString(member.getModifiers() & (Modifier.STATIC | Modifier.PROTECTED | more)))
                .stripTrailing();
    }

    private static String variables(TypeVariable<?>[] variables) {
        return Stream.of(variables)
                .map(variable -> " <" + variable + " extends " + names(variable.getBounds()) + ">")
                .collect(Collectors.joining());
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }
}
