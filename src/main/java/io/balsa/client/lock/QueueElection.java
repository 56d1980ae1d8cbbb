package io.balsa.client.lock;

import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.watch.Outage;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** An election by a lock: its holder is the leader, and the value of its key is the leader's. */
record QueueElection(Locks locks, Watches watches, String prefix) implements Election {
  @Override
  public Future<Leadership> campaign(Buffer value, LockOptions options) {
    return locks.campaign(prefix, value, options, Promise.promise().future());
  }

  @Override
  public Future<KeyValue> leader() {
    return LockQueue.first(watches.channel(), prefix, 0).map(LockQueue.First::holder);
  }

  @Override
  public ReadStream<KeyValue> observe() {
    return new LeaderStream(watches, prefix, Outage.USUAL);
  }
}
