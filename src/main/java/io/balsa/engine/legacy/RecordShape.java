package io.balsa.engine.legacy;

import io.balsa.data.Text;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the components of a Java record and creates new instances by reflection, for the JSON codec
 * of release 0.3.0. One instance is cached per record class.
 */
final class RecordShape {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return new RecordShape(type);
        }
      };

  final List<String> names = new ArrayList<>();
  final List<Type> types = new ArrayList<>();
  final String tag; // The record's simple name if it implements a sealed interface, or null.
  private final List<Method> accessors = new ArrayList<>();
  private final Constructor<?> constructor;

  private RecordShape(Class<?> type) {
    tag = Stream.of(type.getInterfaces()).anyMatch(Class::isSealed) ? type.getSimpleName() : null;
    try {
      for (RecordComponent component : type.getRecordComponents()) {
        names.add(component.getName());
        types.add(component.getGenericType());
        Method accessor = component.getAccessor();
        accessor.setAccessible(true);
        accessors.add(accessor);
      }
      constructor =
          type.getDeclaredConstructor(
              accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
    } catch (NoSuchMethodException | InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          Text.format("JSON: cannot access %s: open its package to Balsa's module", type.getName()),
          e);
    }
  }

  static RecordShape of(Class<?> type) {
    return SHAPES.get(type);
  }

  Object component(Object record, int index) {
    try {
      return accessors.get(index).invoke(record);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  Object create(Object[] components) {
    try {
      return constructor.newInstance(components);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  /** Unwraps an exception from the record's own code, such as a failed check in its constructor. */
  private static RuntimeException unwrapped(ReflectiveOperationException e) {
    Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(cause);
  }
}
