package io.balsa.verticle;

import io.balsa.api.eventbus.EventBusApi;
import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.data.ApiMemoryUsage;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Serves the event bus for one member, on an event loop. */
public final class EventBusApiVerticle extends VerticleBase {
  private final EventBusOptions options;
  private final Addresses addresses;
  private final ApiMemoryUsage apiMemoryUsage;
  private EventBusApi api;

  public EventBusApiVerticle(
      EventBusOptions options, Addresses addresses, ApiMemoryUsage apiMemoryUsage) {
    this.options = options;
    this.addresses = addresses;
    this.apiMemoryUsage = apiMemoryUsage;
  }

  @Override
  public Future<?> start() {
    api = new EventBusApi(vertx, options, addresses, apiMemoryUsage);
    return api.start();
  }

  @Override
  public Future<?> stop() {
    return api.stop();
  }
}
