package io.balsa.client.core;

import io.balsa.client.BalsaException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Arrays;

/** Tells code that may block which of its calls failed. Callers on an event loop pay nothing. */
public final class CallSite {
  private CallSite() {}

  /** The same outcome; a {@link BalsaException} gets the present stack of the calling thread. */
  static <T> Future<T> mark(Future<T> outcome) {
    if (Context.isOnEventLoopThread()) {
      return outcome;
    }
    Throwable site = new Throwable();
    return outcome.recover(
        failure ->
            Future.failedFuture(
                failure instanceof BalsaException known ? at(site, known) : failure));
  }

  /** A copy with the stack trace of the site: one exception may fail several calls. */
  public static BalsaException at(Throwable site, BalsaException failure) {
    BalsaException copy = ClientErrors.copy(failure, failure.getMessage());
    StackTraceElement[] stack = site.getStackTrace();
    copy.setStackTrace(Arrays.copyOfRange(stack, Math.min(1, stack.length), stack.length));
    return copy;
  }
}
