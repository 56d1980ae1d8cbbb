package io.balsa.client.recipe;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.Registration;
import io.balsa.client.Service;
import io.balsa.client.ServiceInstance;
import io.balsa.client.core.ClientContext;
import io.balsa.client.lease.Leases;
import io.balsa.client.watch.ItemStream;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service whose instances are the keys with a prefix. Other values there are ignored. */
public record KeyService(Watches watches, Leases leases, String prefix) implements Service {
  /** An instance that this client keeps. */
  private record Kept(ClientContext clientContext, KeptKey key, ServiceInstance instance)
      implements Registration {
    @Override
    public String id() {
      return instance.id();
    }

    @Override
    public Future<Void> update(JsonObject metadata) {
      ServiceInstance other =
          new ServiceInstance(instance.id(), instance.host(), instance.port(), metadata);
      return clientContext.call(() -> key.set(other.toJson().toBuffer()));
    }

    @Override
    public Future<Void> deregister() {
      return clientContext.release(key::remove);
    }
  }

  @Override
  public Future<Registration> register(ServiceInstance instance, long ttlSeconds) {
    ClientContext clientContext = watches.channel().context();
    return clientContext.call(
        () -> {
          String name = RecipeKeys.instance(prefix, instance.id());
          KeptKey key =
              KeptKey.ofInstance(watches, leases, name, instance.toJson().toBuffer(), ttlSeconds);
          return key.create().map(none -> new Kept(clientContext, key, instance));
        });
  }

  @Override
  public Future<List<ServiceInstance>> instances() {
    RangeOptions all = new RangeOptions().setPrefix(Buffer.buffer(prefix));
    return watches
        .channel()
        .context()
        .admit(
            () ->
                new ItemStream(watches.channel(), all)
                    .collect(Collectors.flatMapping(KeyService::read, Collectors.toList())));
  }

  @Override
  public ReadStream<List<ServiceInstance>> observe() {
    return new InstanceStream(watches, prefix);
  }

  /** The instance of an item; none if it is something else. */
  static Stream<ServiceInstance> read(KeyValue item) {
    try {
      return Stream.of(new ServiceInstance(item.json()));
    } catch (RuntimeException e) { // Not JSON, or fields that are missing or of other types.
      return Stream.empty();
    }
  }
}
