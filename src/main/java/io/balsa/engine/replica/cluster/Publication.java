package io.balsa.engine.replica.cluster;

import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.state.ReplicaState;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets this member's name and URLs into the log. Its configured peer URLs count only when they are
 * new (see {@code AdvertisedUrls}): otherwise each start would undo a {@code member update}.
 */
public final class Publication {
  private static final Logger LOG = LoggerFactory.getLogger(Publication.class);

  private final ReplicaState state;
  private final Resend resend = new Resend();
  private boolean isDone; // In this run. Later changes of the peer URLs are an operator's.

  public Publication(ReplicaState state) {
    this.state = state;
  }

  public boolean isDone() {
    return isDone;
  }

  /** Proposes what the log lacks. */
  public void propose(Consumer<Envelope.Payload> proposals) {
    MemberInfo own = state.options().self;
    MemberInfo listed = state.membership().members().get(own.id());
    if (listed == null || !state.knowsLeader() || state.view().transferring()) {
      return;
    }
    boolean isNew = !isDone && state.options().peerUrlsChanged;
    if (!isNew && !state.isCaughtUp()) {
      return; // The rest of the log may have an update.
    }
    boolean neverRan = !isDone && !listed.hasStarted();
    MemberInfo wanted =
        isNew || neverRan
            ? own
            : new MemberInfo(own.id(), own.name(), listed.peerUrls(), own.clientUrls());
    if (!listed.equals(wanted)) {
      if (resend.isDue(state)) {
        proposals.accept(new Envelope.Publish(wanted));
      }
    } else if (!isDone && state.isCaughtUp()) {
      isDone = true;
      if (!listed.equals(own)) {
        LOG.warn(
            "keeping the updated peer URLs, not the configured ones listed={} configured={}",
            listed.peerUrls(),
            own.peerUrls());
      }
    }
  }
}
