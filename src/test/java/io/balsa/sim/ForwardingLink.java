package io.balsa.sim;

import io.balsa.client.WatchOptions;
import io.balsa.client.link.Link;
import io.vertx.core.Future;

/** Leaves everything but {@code send} to another link. */
abstract class ForwardingLink implements Link {
  final Link link;

  ForwardingLink(Link link) {
    this.link = link;
  }

  @Override
  public Runnable failover() {
    return link.failover();
  }

  @Override
  public long timeoutMillis() {
    return link.timeoutMillis();
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    return link.watch(options, sink);
  }

  @Override
  public Future<Void> close() {
    return link.close();
  }
}
