package io.balsa.client.link;

/**
 * How much one client takes on.
 *
 * @param flyingMax requests in flight
 * @param waitingMax requests that wait for others to end; more are refused
 * @param windowBytes events of a watch that were delivered and not read; none follow above it
 * @param eventBytesMax the longest event; there is no limit to what one revision may change, so it
 *     is only there to bound what a broken server can do
 * @param silenceMillis after which a watch without events is taken for dead; members of all
 *     releases say something every 10 s
 */
public record ClientLimits(
    int flyingMax, int waitingMax, long windowBytes, int eventBytesMax, long silenceMillis) {
  public static final ClientLimits DEFAULT =
      new ClientLimits(1_024, 4_096, 256 << 10, 256 << 20, 30_000);

  /** The longest wait of an application for a connection. */
  public static final int CONNECT_MILLIS_MAX = 2_000;

  /** A member that misses so many signs of life in a row is left. */
  public static final int MISSED_SIGNS_MAX = 3;

  /**
   * How often a watch wants a sign of life: a frozen member is left after three and a half of
   * these.
   */
  public static long aliveMillis(long requestTimeoutMillis) {
    return Math.max(500, Math.min(requestTimeoutMillis / 7 * 2, 2_000));
  }

  /** For how long a connection may bring nothing, not even the answer to a ping. */
  public static long quietMillis(long requestTimeoutMillis) {
    return Math.max(2_000, requestTimeoutMillis / 7 * 2);
  }

  /** How long an attempt waits for a connection: it leaves time for another endpoint. */
  public static int connectMillis(long requestTimeoutMillis, int millisMax) {
    return (int) Math.min(millisMax, Math.max(1, requestTimeoutMillis / 2));
  }

  /** The same with other limits on requests. */
  public ClientLimits withRequests(int inFlight, int waiting) {
    return new ClientLimits(inFlight, waiting, windowBytes, eventBytesMax, silenceMillis);
  }
}
