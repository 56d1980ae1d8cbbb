package io.balsa.client.recipe;

import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** An election by a lock: its holder is the leader, and the value of its key is the leader's. */
record QueueElection(StandardClient client, String prefix) implements Election {
  @Override
  public Future<Leadership> campaign(Buffer value, LockOptions options) {
    return campaign(value, options, Promise.promise().future());
  }

  Future<Leadership> campaign(Buffer value, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return client
        .context()
        .call(() -> QueuedLock.acquire(client, prefix, value, copy, stop).map(lock -> lock));
  }

  @Override
  public Future<KeyValue> leader() {
    return LockQueue.first(client, prefix, 0).map(LockQueue.First::holder);
  }

  @Override
  public ReadStream<KeyValue> observe() {
    return new LeaderStream(client, prefix, Outage.USUAL);
  }
}
