package io.balsa.client.scope;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.VerticleInstance;
import io.vertx.core.Future;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Knows the jobs and partitions for which a client and its sessions run routines. It refuses a
 * second routine with the same name, and sums up the owned and the unworked partitions. This class
 * is thread-safe.
 */
public final class NamedRoutines {
  /**
   * A routine's name and its owner. Different owners may use the same name, because one of them may
   * be about to replace the other.
   *
   * @param session stands for the client or session
   * @param verticle null outside a verticle
   * @param group the JDK API's group of routines, which stands for a Spring context; or null
   */
  private record Claim(String prefix, Scopes session, VerticleInstance verticle, Object group) {}

  private record Label(String name, int number) {}

  private final Map<Claim, Object> claims = new ConcurrentHashMap<>();
  private final Set<UnworkedPartitions> partitions = ConcurrentHashMap.newKeySet();
  private final Set<Label> labels = ConcurrentHashMap.newKeySet();
  private String clientId; // Null until the first label. Guarded by "this".

  NamedRoutines() {}

  /**
   * Reserves a name for the caller, and returns an idempotent action that frees it.
   *
   * @param prefix the prefix of the routine's keys, which contains its name
   * @param group tells apart callers that share a client outside a verticle; may be null
   * @param refusal the message of the exception if the caller uses the name already
   */
  Runnable claim(Scopes session, String prefix, Object group, String refusal) {
    VerticleInstance caller = VerticleInstance.current();
    Claim claim = new Claim(prefix, session, caller.deploymentId() == null ? null : caller, group);
    Object ticket = new Object();
    if (claims.putIfAbsent(claim, ticket) != null) {
      throw ClientErrors.conflict(refusal);
    }
    return () -> claims.remove(claim, ticket);
  }

  /**
   * Returns a label, such as {@code client 3fa2c1}, that tells a routine of partitions from those
   * of other clients in the process. This client's second routine with the name, as in another
   * instance of a verticle, gets {@code client 3fa2c1 #2}. The label is reserved until the future
   * completes.
   */
  synchronized String claimLabel(String name, RandomGenerator random, Future<?> until) {
    clientId = clientId == null ? HexFormat.of().toHexDigits(random.nextInt(), 6) : clientId;
    for (int number = 1; ; number++) {
      Label label = new Label(name, number);
      if (labels.add(label)) {
        until.onComplete(none -> labels.remove(label));
        return "client " + clientId + (number == 1 ? "" : " #" + number);
      }
    }
  }

  /** Includes a routine in the sums of partitions until the returned action runs. */
  Runnable report(UnworkedPartitions routine) {
    partitions.add(routine);
    return () -> partitions.remove(routine);
  }

  /** Implements {@code BalsaStore.unworkedPartitions}. */
  public Map<String, OptionalInt> unworkedPartitions() {
    Map<String, OptionalInt> byName = new TreeMap<>();
    partitions.forEach(
        routine -> byName.merge(routine.name(), routine.count(), NamedRoutines::sum));
    return byName;
  }

  /** Implements {@code BalsaStore.ownedPartitions}. */
  public Map<String, Integer> ownedPartitions() {
    Map<String, Integer> byName = new TreeMap<>();
    partitions.forEach(routine -> byName.merge(routine.name(), routine.ownedCount(), Integer::sum));
    return byName;
  }

  private static OptionalInt sum(OptionalInt a, OptionalInt b) {
    return a.isPresent() && b.isPresent()
        ? OptionalInt.of(a.getAsInt() + b.getAsInt())
        : OptionalInt.empty();
  }
}
