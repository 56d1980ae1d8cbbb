package io.balsa.api.etcd.service;

import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.UnaryCall;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and checks passwords as etcd does: bcrypt with cost 10. That takes a tenth of a second, so
 * it runs on threads of its own, which all event loops share. Confined to its event loop.
 */
final class Passwords {
  private static final int COST = 10;
  private static final int PASSWORD_BYTES_MAX = 72; // bcrypt ignores the rest.
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 64;
  // Of an unknown random password, with the same cost as the others.
  private static final String HASH_OF_NOBODY =
      "$2a$10$ki0qxVhE34y8rYZmVBf4YeoFmhELu7th0iEAR4hy0lPqNFbK41s8y";
  private static final int SECRET_LETTERS = 16;
  private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  private final SecureRandom random = new SecureRandom();
  private final WorkerExecutor threads;
  private int waiting;

  /** Its threads end with the verticle that creates it. */
  Passwords(Vertx vertx) {
    this.threads = vertx.createSharedWorkerExecutor("balsa-passwords", THREADS);
  }

  /** Hashes a password. */
  void hash(String password, UnaryCall call, Consumer<String> then) {
    work(call, () -> hash(password), then);
  }

  /** Hashes a password on the calling thread. */
  static String hash(String password) {
    return BCrypt.hashpw(bytes(password), BCrypt.gensalt(COST));
  }

  /**
   * Checks a password against a hash. An empty hash takes as long to refuse: the time must not show
   * which users exist.
   */
  void check(String password, String hash, UnaryCall call, Consumer<Boolean> then) {
    String other = hash.isEmpty() ? HASH_OF_NOBODY : hash;
    work(call, () -> matches(password, other) && !hash.isEmpty(), then);
  }

  /** The random part of a new token. */
  String secret() {
    StringBuilder secret = new StringBuilder(SECRET_LETTERS);
    for (int i = 0; i < SECRET_LETTERS; i++) {
      secret.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return secret.toString();
  }

  private <T> void work(UnaryCall call, Callable<T> work, Consumer<T> then) {
    if (waiting >= WAITING_MAX) {
      throw Errors.overload();
    }
    waiting++;
    threads
        .executeBlocking(work, false)
        .onComplete(
            done -> {
              waiting--;
              call.run(
                  () -> {
                    if (done.failed()) {
                      throw new IllegalStateException(done.cause());
                    }
                    then.accept(done.result());
                  });
            });
  }

  /** Returns whether the password has this hash, which takes as long as hashing it. */
  static boolean matches(String password, String hash) {
    try {
      return BCrypt.checkpw(bytes(password), hash);
    } catch (IllegalArgumentException malformed) { // A client can store any text as a user's hash.
      return false;
    }
  }

  private static byte[] bytes(String password) {
    byte[] all = password.getBytes(StandardCharsets.UTF_8);
    return Arrays.copyOf(all, Math.min(all.length, PASSWORD_BYTES_MAX));
  }
}
