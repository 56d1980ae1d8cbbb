package io.balsa.sim;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.link.Link;
import io.balsa.client.recipe.TypedValue;
import io.balsa.client.spi.InternalClient;
import io.balsa.sim.flaws.ValueFlaw;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Simulates clients that update one typed value in bursts, so that the production client combines
 * their updates. The value lists the IDs of the applied updates, and so records its own history.
 *
 * <p>Some functions change nothing, throw, are slow or hang. Writes are refused or lose their
 * responses, at times for longer than a session retries them. Connections stall and break, and the
 * leader pauses. In the end, each update's outcome is compared with the final list.
 */
final class ValueWorld {
  private static final long FAULTS_MILLIS = 200_000;
  private static final long UPDATE_MILLIS_MAX = 120_010;

  record Applied(List<Integer> ids) {}

  private enum Kind {
    APPENDS,
    CHANGES_NOTHING,
    THROWS
  }

  private final ClientCluster cluster;
  private final Random random;
  private final ValueFlaw flaw;
  private final List<Client> clients;
  private final List<Update> updates = new ArrayList<>();
  private int acknowledged; // The length of the longest list that an update has returned.
  private int lastId;
  private boolean isDisturbed = true;

  ValueWorld(long seed, ValueFlaw flaw) {
    this.cluster = new ClientCluster(seed);
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    this.flaw = flaw;
    this.clients = IntStream.range(0, 3).mapToObj(_ -> new Client()).toList();
  }

  /** Returns a line of figures, or throws a {@link Violation}. */
  String run() {
    clients.forEach(Client::burstLater);
    disturb();
    for (Client client : clients) {
      after(random.nextInt(100_000), client::loseAllWrites);
    }
    cluster.advance(FAULTS_MILLIS);
    isDisturbed = false;
    clients.forEach(client -> client.faulty.setWriteFaults(0));
    cluster.advance(UPDATE_MILLIS_MAX);

    for (Client client : clients) {
      Future<Applied> last = client.quickUpdate(Kind.APPENDS);
      cluster.millisUntil(last);
      Violation.unless(last.succeeded(), "no progress at rest: %s", last);
    }
    List<Integer> history = cluster.await(valueOf(cluster.link()).get()).ids();
    Set<Integer> applied = new HashSet<>();
    history.forEach(id -> Violation.unless(applied.add(id), "update %d was applied twice", id));
    updates.forEach(update -> update.check(history, applied.contains(update.id)));
    return "%d updates, %d applied, %d with an unknown outcome"
        .formatted(updates.size(), history.size(), unknownOutcomes());
  }

  private long unknownOutcomes() {
    return updates.stream()
        .filter(update -> update.outcome.cause() instanceof OutcomeUnknownException)
        .count();
  }

  private TypedValue<Applied> valueOf(Link link) {
    return InternalClient.of(cluster.client(link))
        .value("balsa/ids", Applied.class, new Applied(List.of()));
  }

  private void after(long millis, Runnable action) {
    cluster.scheduler().after(millis, action);
  }

  private void disturb() {
    if (!isDisturbed) {
      return;
    }
    Client victim = clients.get(random.nextInt(clients.size()));
    long nanos = random.nextInt(random.nextInt(5) == 0 ? 12_000 : 1_000) * Timeline.MILLIS;
    switch (random.nextInt(6)) {
      case 0 -> victim.link.stallRequests(nanos);
      case 1 -> victim.link.cut();
      case 2 -> Stream.ofNullable(cluster.cluster.leader()).forEach(leader -> leader.pause(nanos));
      case 3 -> victim.faulty.setWriteFaults(random.nextBoolean() ? 0.3 : 0);
      case 4 -> victim.link.stallAnswers(nanos);
      default -> overtakeARead(victim, nanos);
    }
    after(random.nextInt(4_000), this::disturb);
  }

  /** Lets another client write during a read, and then makes an update that the read would suit. */
  private void overtakeARead(Client reader, long nanos) {
    Client writer = clients.get((clients.indexOf(reader) + 1) % clients.size());
    reader.link.stallAnswers(nanos);
    reader.quickUpdate(Kind.CHANGES_NOTHING);
    writer.quickUpdate(Kind.APPENDS).onSuccess(_ -> reader.quickUpdate(Kind.CHANGES_NOTHING));
  }

  private final class Client {
    final ClientLink link = cluster.link(random.nextInt(40), 0);
    final FaultyLink faulty =
        new FaultyLink(cluster.scheduler(), link, new Random(random.nextLong()));
    final TypedValue<Applied> value = valueOf(flaw.plant(faulty));

    void burstLater() {
      if (isDisturbed) {
        for (int i = random.nextInt(6); i >= 0; i--) {
          after(random.nextInt(random.nextBoolean() ? 1 : 100), this::update);
        }
        after(random.nextInt(4_000), this::burstLater);
      }
    }

    private void update() {
      Kind kind = List.of(Kind.values()).get(Math.max(0, random.nextInt(5) - 2));
      long millis =
          random.nextInt(40) > 0 ? 0 : random.nextInt(random.nextBoolean() ? 4_000 : 100_000);
      Executor executor = millis == 0 ? cluster.scheduler()::later : task -> after(millis, task);
      updates.add(new Update(this, kind, executor));
    }

    Future<Applied> quickUpdate(Kind kind) {
      Update update = new Update(this, kind, cluster.scheduler()::later);
      updates.add(update);
      return update.outcome;
    }

    /** Fails this client's writes for longer than its session retries one. */
    void loseAllWrites() {
      // An update that writes nothing goes first, so that the others are combined.
      List.of(Kind.CHANGES_NOTHING, Kind.APPENDS, Kind.THROWS, Kind.APPENDS)
          .forEach(this::quickUpdate);
      faulty.allWrites(
          random.nextInt(4) == 0 ? FaultyLink.Fault.NOT_SENT : FaultyLink.Fault.NO_ANSWER);
      after(62_000 + random.nextInt(20_000), () -> faulty.allWrites(FaultyLink.Fault.NONE));
    }
  }

  private final class Update {
    final int id = ++lastId;
    final Kind kind;
    final int acknowledgedBefore = acknowledged;
    final long startMillis = cluster.millis();
    final Future<Applied> outcome;
    List<Integer> seen; // What the function got in its last run.
    long endMillis = Long.MAX_VALUE;

    Update(Client client, Kind kind, Executor executor) {
      this.kind = kind;
      outcome = flaw.update(() -> client.value.update(this::change, executor));
      outcome
          .onSuccess(result -> acknowledged = Math.max(acknowledged, result.ids().size()))
          .onComplete(_ -> endMillis = cluster.millis());
    }

    private Applied change(Applied old) {
      seen = old.ids();
      return switch (kind) {
        case APPENDS -> new Applied(Stream.concat(seen.stream(), Stream.of(id)).toList());
        case CHANGES_NOTHING -> old;
        case THROWS -> throw new IllegalStateException("update " + id);
      };
    }

    void check(List<Integer> history, boolean isApplied) {
      Violation.unless(endMillis - startMillis <= UPDATE_MILLIS_MAX, "update %d took too long", id);
      Throwable failure = outcome.cause();
      if (failure instanceof RefusedException) {
        Violation.unless(!isApplied, "update %d was refused, but applied: %s", id, failure);
        return;
      }
      if (failure instanceof OutcomeUnknownException) {
        Violation.unless(kind == Kind.APPENDS, "update %d has another's outcome: %s", id, failure);
        return;
      }
      Violation.unless(
          kind == Kind.THROWS
              ? failure != null && failure.getMessage().equals("update " + id)
              : failure == null && outcome.result().equals(change(new Applied(seen))),
          "update %d has another's outcome: %s",
          id,
          failure);
      Violation.unless(seen.size() >= acknowledgedBefore, "update %d saw a stale value", id);
      List<Integer> state = failure == null ? outcome.result().ids() : seen;
      Violation.unless(
          state.size() <= history.size() && state.equals(history.subList(0, state.size())),
          "update %d was lost, or saw a value that was never stored",
          id);
    }
  }
}
