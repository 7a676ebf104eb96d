package io.muster.quorum.wire;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.jspecify.annotations.Nullable;

/** Access to private members of Ratis. A missing member is a {@link MusterException} that names it. */
public final class RatisReflection {
    private RatisReflection() {}

    public static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    /** Like {@link #call}, but throws the method's own exception. */
    public static @Nullable Object forward(Method method, Object target, Object[] args) throws Throwable {
        try {
            method.setAccessible(true);
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    public static @Nullable Object call(Method method, @Nullable Object target, @Nullable Object... args) {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis failed in " + method.getName() + ": " + e.getCause(), e);
        } catch (IllegalAccessException e) {
            throw unsupported(method.getName(), e);
        }
    }

    /** The value of a field that is never null. */
    public static Object part(Object owner, String name) {
        return requireNonNull(read(field(owner.getClass(), name), owner));
    }

    public static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw unsupported(field.getName(), e);
        }
    }

    public static void write(Field field, Object owner, @Nullable Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            boolean isFinalOfInstance =
                    Modifier.isFinal(field.getModifiers()) && !Modifier.isStatic(field.getModifiers());
            throw isFinalOfInstance ? mutationRefused(field, e) : unsupported(field.getName(), e);
        }
    }

    /** A class of the server implementation, by its simple binary name. */
    public static Class<?> type(String name) {
        Class<?> neighbour = ServerImplUtils.class;
        try {
            return Class.forName(neighbour.getPackageName() + "." + name, false, neighbour.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw unsupported(name, e);
        }
    }

    public static Method method(Class<?> owner, String name, Class<?>... parameters) {
        try {
            Method method =
                    owner.isInterface() ? owner.getMethod(name, parameters) : owner.getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw unsupported(owner.getSimpleName() + "." + name, e);
        }
    }

    public static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw unsupported(owner.getSimpleName() + "." + name, e);
        }
    }

    /** From Java 26 on, the JVM may refuse such a write unless the writing module is enabled for it (JEP 500). */
    private static MusterException mutationRefused(Field field, Exception cause) {
        String module = requireNonNullElse(RatisReflection.class.getModule().getName(), "ALL-UNNAMED");
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "A voter must write the final field "
                        + field.getDeclaringClass().getSimpleName() + "." + field.getName()
                        + " of Apache Ratis, which this JVM refuses. Start the JVM with --enable-final-field-mutation="
                        + module + ".",
                cause);
    }

    private static MusterException unsupported(String member, Exception cause) {
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Cannot access " + member + " in Apache Ratis. Use the version of Ratis that Muster depends on.",
                cause);
    }
}
