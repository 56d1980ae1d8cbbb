package io.balsa.api.etcd.service;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.UnaryCall;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Hashes and checks passwords as etcd does: bcrypt with cost 10. That takes a tenth of a second, so
 * it runs on threads of its own, which all event loops share. Confined to its event loop.
 */
final class Passwords {
  private static final int COST = 10;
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
    work(
        call,
        () -> {
          byte[] hash = bcrypt().hash(COST, bytes(password));
          return new String(hash, StandardCharsets.US_ASCII);
        },
        then);
  }

  /**
   * Checks a password against a hash. An empty hash takes as long to refuse: the time must not show
   * which users exist.
   */
  void check(String password, String hash, UnaryCall call, Consumer<Boolean> then) {
    byte[] other = (hash.isEmpty() ? HASH_OF_NOBODY : hash).getBytes(StandardCharsets.US_ASCII);
    work(call, () -> verifier().verify(bytes(password), other).verified && !hash.isEmpty(), then);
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

  private static BCrypt.Hasher bcrypt() {
    return BCrypt.with(LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
  }

  private static BCrypt.Verifyer verifier() {
    return BCrypt.verifyer(
        BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
  }

  private static byte[] bytes(String password) {
    return password.getBytes(StandardCharsets.UTF_8);
  }
}
