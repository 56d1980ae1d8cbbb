package io.balsa.spring;

import io.balsa.names.NameEscaping;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.Objects;

/**
 * Maps Spring's lock keys, which are any objects, to Balsa's lock names.
 *
 * <p>The mapping must never change: during a rolling upgrade, instances that map one key to two
 * names would both hold the lock.
 */
final class LockNames {
  private LockNames() {}

  /** The lock name, as {@link BalsaLockRegistry#obtain} describes it. */
  static String of(Object key) {
    Objects.requireNonNull(key, "lock key");
    if (!hasOwnText(key.getClass())) {
      return NameEscaping.digest(key.getClass().getSimpleName(), serialized(key));
    }
    return NameEscaping.escape(key.toString());
  }

  /** The text of {@link Object#toString} may differ between processes for equal keys. */
  private static boolean hasOwnText(Class<?> type) {
    try {
      return type.getMethod("toString").getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every class has toString", e);
    }
  }

  private static byte[] serialized(Object key) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(key);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "lock key: found a "
              + key.getClass().getName()
              + ", expected an object that overrides toString or can be serialized",
          e);
    }
    return bytes.toByteArray();
  }
}
