package io.balsa.budget;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Describes one HTTP request that a {@link Flood} sends repeatedly.
 *
 * @param padding the length of an additional header
 * @param ends false for a stream that stays open
 */
@SuppressWarnings("ArrayRecordComponent") // All streams send the same array.
record Ask(String method, String path, String type, byte[] body, int padding, boolean ends) {
  static Ask get(String path) {
    return of("GET", path, "");
  }

  static Ask of(String method, String path, String body) {
    return new Ask(
        method, path, "application/json", body.getBytes(StandardCharsets.UTF_8), 0, true);
  }

  static Ask grpc(String path, byte[] message, boolean ends) {
    byte[] body =
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    return new Ask("POST", path, "application/grpc", body, 0, ends);
  }

  Ask withPadding(int bytes) {
    return new Ask(method, path, type, body, bytes, ends);
  }

  Ask unfinished() {
    return new Ask(method, path, type, body, padding, false);
  }

  int bytes() {
    return path.length() + padding + body.length;
  }
}
