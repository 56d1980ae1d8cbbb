package io.balsa.client.watch;

/**
 * Tells a waiter that no member has room for its watch. The waiter must read its keys again, and
 * then request another watch. {@link PollingFallback} paces that loop. Applications never see this
 * exception.
 */
public final class WatchRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  WatchRefusedException() {
    super("no member has room for a watch", null, false, false);
  }
}
