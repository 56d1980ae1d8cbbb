package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.discovery.AddressBook;
import io.balsa.discovery.Discovery;
import io.balsa.engine.PeerInput;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the addresses of discovered members once a second, passes changes to the peer transport and
 * stores them.
 */
public final class DiscoveryVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryVerticle.class);
  private static final long LOOK_MILLIS = 1_000;

  private final Addresses addresses;
  private final Discovery discovery;
  private final AddressBook book;
  private boolean unsaved;
  private Future<Void> saving = Future.succeededFuture();

  public DiscoveryVerticle(Addresses addresses, Discovery discovery, AddressBook book) {
    this.addresses = addresses;
    this.discovery = discovery;
    this.book = book;
  }

  @Override
  public Future<?> start() {
    tell(); // The addresses of the last run.
    look();
    vertx.setPeriodic(LOOK_MILLIS, timer -> look());
    return Future.succeededFuture();
  }

  private void look() {
    if (book.learn(discovery.sightings())) {
      unsaved = true;
      tell();
    }
    if (unsaved && saving.isComplete()) {
      unsaved = false;
      List<String> lines = book.lines();
      saving =
          vertx
              .<Void>executeBlocking(
                  () -> {
                    book.save(lines);
                    return null;
                  })
              .otherwise(
                  failure -> {
                    LOG.warn(
                        "cannot store the last known addresses reason=\"{}\"",
                        failure.getMessage());
                    return null;
                  });
    }
  }

  private void tell() {
    Addresses.send(vertx, addresses.peer(), new PeerInput.Hints(book.peerUrls()));
  }

  @Override
  public Future<?> stop() {
    return saving;
  }
}
