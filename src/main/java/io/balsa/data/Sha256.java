package io.balsa.data;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash SHA-256. */
public final class Sha256 {
  /** The length of a hash. */
  public static final int BYTES = 32;

  private Sha256() {}

  /** The first 64 bits of the hash of a text. */
  public static long prefix(String text) {
    return prefix(Bytes.utf8(text));
  }

  /** The first 64 bits of the hash of some bytes. */
  public static long prefix(Bytes bytes) {
    return ByteBuffer.wrap(digest().digest(bytes.toArray())).getLong();
  }

  /** A new digest, which has no bytes yet. */
  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
