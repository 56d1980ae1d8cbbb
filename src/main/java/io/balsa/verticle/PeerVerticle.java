package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.engine.PeerInput;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.internals.Contexts;
import io.balsa.verticle.peer.PeerOptions;
import io.balsa.verticle.peer.PeerStats;
import io.balsa.verticle.peer.PeerTransport;
import io.balsa.verticle.trace.Traces;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.ReplyException;
import java.util.List;
import java.util.Optional;

/**
 * The transport to the other members: gRPC streams over HTTP/2. It takes {@link PeerInput}, and
 * sends {@code RaftInput} to the raft loop; the disk writer stores the snapshots that it receives,
 * the value keeper reads those that it sends. One instance, on an event loop.
 */
public final class PeerVerticle extends VerticleBase {
  private final PeerOptions options;
  private final Addresses addresses;
  private final Mailbox mailbox;
  private final PeerGate gate;
  private final Optional<JoinGrantStore> grants;
  private final Traces traces;
  private PeerTransport transport;

  /**
   * Listens and connects once deployed.
   *
   * @param grants the answers to processes that asked to join; present if members are discovered
   * @param traces null if nothing is traced
   */
  public PeerVerticle(
      PeerOptions options,
      Addresses addresses,
      PeerGate gate,
      Optional<JoinGrantStore> grants,
      Traces traces) {
    this(options, addresses, new Mailbox(addresses.peer()), gate, grants, traces);
  }

  PeerVerticle(
      PeerOptions options,
      Addresses addresses,
      Mailbox mailbox,
      PeerGate gate,
      Optional<JoinGrantStore> grants,
      Traces traces) {
    this.mailbox = mailbox;
    this.gate = gate;
    this.options = options;
    this.addresses = addresses;
    this.grants = grants;
    this.traces = traces;
  }

  @Override
  public Future<?> start() {
    PassThroughCodec.register(vertx);
    // The first transport of a JVM loads hundreds of classes.
    return Contexts.executeInInternalPool(
            context, () -> new PeerTransport(vertx, options, addresses, gate, grants, traces))
        .compose(this::start);
  }

  private Future<?> start(PeerTransport created) {
    transport = created;
    mailbox.<PeerInput>consume(vertx, transport::handle);
    vertx
        .eventBus()
        .<String>localConsumer(
            addresses.peerStatus(),
            message ->
                transport
                    .status(message.body())
                    .onSuccess(message::reply)
                    .onFailure(
                        failure -> {
                          ReplyException refused = (ReplyException) failure;
                          message.fail(refused.failureCode(), refused.getMessage());
                        }));
    return transport.listen();
  }

  @Override
  public Future<?> stop() {
    return transport.close();
  }

  /** The port on which it listens; after deployment. */
  public int port() {
    return transport.port();
  }

  /** Uses other certificates from the next connection on. Any thread. */
  public Future<?> renew(PeerOptions.Tls tls) {
    return transport.renew(tls);
  }

  /** Counters for each known member; after deployment, any thread. */
  public List<PeerStats> stats() {
    return transport.stats();
  }
}
