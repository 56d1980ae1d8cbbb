package io.balsa.client.link;

/**
 * An attempt that travels on a connection. Confined to the context of its call.
 *
 * @param <C> the transport's type of connection
 */
public interface ConnectedAttempt<T, C> extends RepeatedCall.Attempted<T> {
  /** The connection on which it was sent; null as long as nothing was sent. */
  C connection();

  /** Ends the attempt with this fault, if it has not ended. */
  void abandon(Fault fault);
}
