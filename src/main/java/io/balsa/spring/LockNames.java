package io.balsa.spring;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Maps Spring's lock keys, which are any objects, to Balsa's lock names, which are restricted.
 *
 * <p>The mapping must never change: during a rolling upgrade, instances that map one key to two
 * names would both hold the lock.
 */
final class LockNames {
  private static final int NAME_CHARACTERS_MAX = 128;
  private static final int READABLE_CHARACTERS_MAX = 62; // Leaves room for "%%" and a SHA-256.
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private LockNames() {}

  /** The lock name, as {@link BalsaLockRegistry#obtain} describes it. */
  static String of(Object key) {
    Objects.requireNonNull(key, "lock key");
    if (!hasOwnText(key.getClass())) {
      return digested(escaped(key.getClass().getSimpleName()), serialized(key));
    }
    String name = escaped(key.toString());
    return name.isEmpty() || name.length() > NAME_CHARACTERS_MAX
        ? digested(name, name.getBytes(StandardCharsets.UTF_8))
        : name;
  }

  /** The text of {@link Object#toString} may differ between processes for equal keys. */
  private static boolean hasOwnText(Class<?> type) {
    try {
      return type.getMethod("toString").getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every class has toString", e);
    }
  }

  private static String escaped(String text) {
    StringBuilder name = new StringBuilder();
    for (int c : text.codePoints().toArray()) {
      if (isPlain(c)) {
        name.appendCodePoint(c);
      } else if (c <= 0xFF) {
        name.append('%').append(HEX.toHexDigits((byte) c));
      } else {
        name.append("%u").append(HEX.toHexDigits((char) c));
      }
    }
    return name.toString();
  }

  private static boolean isPlain(int c) {
    return "%,/=\uFFFD".indexOf(c) < 0
        && Character.getType(c) != Character.SURROGATE
        && !Character.isISOControl(c)
        && !Character.isSpaceChar(c);
  }

  /** Differs from every escaped text, which never has two percent signs in a row. */
  private static String digested(String name, byte[] identity) {
    int end = Math.min(name.length(), READABLE_CHARACTERS_MAX);
    if (end > 0 && Character.isHighSurrogate(name.charAt(end - 1))) {
      end--;
    }
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(identity);
      return name.substring(0, end) + "%%" + HEX.formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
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
