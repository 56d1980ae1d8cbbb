package io.balsa.verticle;

import io.balsa.api.eventbus.EventBusApi;
import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.data.Bookings;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Serves the event bus for one member, on an event loop. */
public final class EventBusApiVerticle extends VerticleBase {
  private final EventBusOptions options;
  private final Addresses addresses;
  private final Bookings bookings;
  private EventBusApi api;

  public EventBusApiVerticle(EventBusOptions options, Addresses addresses, Bookings bookings) {
    this.options = options;
    this.addresses = addresses;
    this.bookings = bookings;
  }

  @Override
  public Future<?> start() {
    api = new EventBusApi(vertx, options, addresses, bookings);
    return api.start();
  }

  @Override
  public Future<?> stop() {
    return api.stop();
  }
}
