package io.balsa.client.recipe;

import io.balsa.client.Change;
import io.balsa.client.MirrorStream;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Watches;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.TreeMap;

/** The instances of a service, as a new list after each change. A slow reader gets the newest. */
final class InstanceStream
    extends LazyStream<
        List<ServiceInstance>, List<ServiceInstance>, ReadStream<List<ServiceInstance>>> {
  // Used on the scheduler only.
  private final TreeMap<String, ServiceInstance> instances = new TreeMap<>(); // By key.
  private final MirrorStream mirror;
  private boolean isSynced;

  InstanceStream(Watches watches, String prefix) {
    super(watches.channel().context().schedulerOfCaller());
    this.mirror = watches.mirror(WatchOptions.ofPrefix(prefix));
  }

  @Override
  protected ReadStream<List<ServiceInstance>> self() {
    return this;
  }

  @Override
  protected List<ServiceInstance> deliver(List<ServiceInstance> list) {
    return list;
  }

  /** Passed on, because a mirror without one keeps trying when its user is refused. */
  @Override
  public ReadStream<List<ServiceInstance>> exceptionHandler(Handler<Throwable> handler) {
    mirror.exceptionHandler(handler == null ? null : this::fail);
    return super.exceptionHandler(handler);
  }

  private void fail(Throwable failure) {
    end(failure);
    mirror.close();
  }

  @Override
  protected void start() {
    mirror.endHandler(none -> end(null)).handler(guarded(this::changed, this::fail));
    mirror
        .synced()
        .onSuccess(
            none -> {
              isSynced = true;
              report();
            });
  }

  private void changed(WatchEvent event) {
    for (Change change : event.changes()) {
      String key = change.item().keyText();
      instances.remove(key);
      if (!change.isDelete()) {
        KeyService.read(change.item()).forEach(instance -> instances.put(key, instance));
      }
    }
    if (isSynced) {
      report();
    }
  }

  private void report() {
    clear();
    add(List.copyOf(instances.values()));
  }

  @Override
  protected void abort(Throwable failure) {
    fail(failure);
  }

  @Override
  protected void stop() {
    detach();
    mirror.close();
  }
}
