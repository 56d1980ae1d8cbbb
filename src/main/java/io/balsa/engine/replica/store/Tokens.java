package io.balsa.engine.replica.store;

import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.auth.Credentials;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The auth tokens that this member applied from the log. Each member drops a token by its own clock
 * when it was not used there for a while. A snapshot does not contain tokens, so clients may have
 * to authenticate again. The auth state decides whether a user's tokens are still valid.
 */
public final class Tokens implements ReplicaPart {
  private static final long TTL_NANOS = 300_000_000_000L; // As etcd.

  private record Known(Credentials user, long deadlineNanos) {}

  private final ReplicaState state;
  // In the order of their deadlines.
  private final Map<String, Known> all = new LinkedHashMap<>();

  public Tokens(ReplicaState state) {
    this.state = state;
  }

  public void add(AuthAnswer.Token token) {
    Credentials user = new Credentials(Credentials.Kind.USER, token.user(), token.revision());
    all.put(token.token(), new Known(user, state.nowNanos() + TTL_NANOS));
  }

  /** Returns the user of a token and extends its life; null if the token is unknown or expired. */
  public Credentials find(String token) {
    long nowNanos = state.nowNanos();
    Known known = all.remove(token);
    if (known == null
        || known.deadlineNanos() - nowNanos <= 0
        || !state.auth().isGood(known.user())) {
      return null;
    }
    all.put(token, new Known(known.user(), nowNanos + TTL_NANOS));
    return known.user();
  }

  @Override
  public void tick() {
    Iterator<Known> oldest = all.values().iterator();
    while (oldest.hasNext() && oldest.next().deadlineNanos() - state.nowNanos() <= 0) {
      oldest.remove();
    }
  }
}
