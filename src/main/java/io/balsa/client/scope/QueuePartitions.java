package io.balsa.client.scope;

import io.balsa.client.LockOptions;
import io.balsa.client.PartitionScope;
import io.balsa.client.Partitions;
import io.balsa.client.Routine;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lock.Locks;
import io.balsa.client.partition.PartitionKeys;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Function;

/**
 * Implements {@link Partitions} on top of one lock for each partition. Each call of {@code
 * whileOwning} starts a {@link PartitionRoutine}.
 *
 * @param name the name as the keys spell it
 */
public record QueuePartitions(
    Scopes scopes, Watches watches, Locks locks, String name, PartitionKeys keys, int count)
    implements Partitions {
  /** Throws a {@code RefusedException} if the count is invalid. */
  public QueuePartitions {
    if (count < 1 || count > COUNT_MAX) {
      throw ClientErrors.invalid("count: found " + count + ", expected 1 to " + COUNT_MAX);
    }
  }

  @Override
  public <T> Routine whileOwning(LockOptions options, Function<PartitionScope, Future<T>> work) {
    Objects.requireNonNull(work, "work");
    Runnable freeName = claimName(null);
    try {
      PartitionRoutine routine = start(options, work);
      routine.onStop(freeName);
      return routine;
    } catch (RuntimeException notStarted) {
      freeName.run();
      throw notStarted;
    }
  }

  /** Reserves the name for the caller; see {@link Scopes#claim}. */
  public Runnable claimName(Object group) {
    return scopes.claim(
        keys.prefix(),
        group,
        "the partitions '"
            + name
            + "' already have a routine here, and each of the two would work only some of them:"
            + " give different work a different name, or close the first routine");
  }

  /** Works like {@code whileOwning}, for a caller that has {@linkplain #claimName the name}. */
  public <T> ClientRoutine whileOwningClaimed(
      LockOptions options, Function<? super OwnedScope, Future<T>> work) {
    return start(options, work);
  }

  private <T> PartitionRoutine start(
      LockOptions options, Function<? super OwnedScope, Future<T>> work) {
    LockOptions own = Scopes.ttl(options.getTtlSeconds()).setHolder(options.getHolder());
    PartitionRoutine routine = new PartitionRoutine(this, own, work);
    routine.start();
    return routine;
  }
}
