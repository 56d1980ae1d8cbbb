package io.balsa.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Request;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.Store;
import io.vertx.core.Vertx;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails for a new kind of request or state until {@link HeapBudgetTest} has a load for it. */
class LoadCoverageTest {
  /** These requests only continue an earlier request of the same call, and retain no memory. */
  private static final Set<Class<?>> FOLLOW_UPS =
      Set.of(
          Request.AnswerNext.class,
          Request.AnswerClose.class,
          Request.BackupNext.class,
          Request.BackupClose.class,
          Request.WatchCredit.class,
          Request.WatchProgress.class,
          Request.WatchClose.class,
          Request.RootCheck.class);

  /** The load that fills each part of the replicated state. */
  private static final Map<String, String> FILLED_BY =
      Map.of(
          "store", StateLoads.KEYS,
          "tree", StateLoads.KEYS,
          "items", StateLoads.VALUES,
          "history", StateLoads.HISTORY,
          "leases", StateLoads.LEASES,
          "sessions", StateLoads.SESSIONS,
          "auth", StateLoads.USERS);

  /**
   * State of bounded size: counters, one command, or one record for each of at most 64 members or
   * machines.
   */
  private static final Set<String> BOUNDED =
      Set.of(
          "hash",
          "sweep",
          "live",
          "applying",
          "cluster",
          "membership",
          "numbers",
          "machines",
          "rounds",
          "applied",
          "underWay");

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  @Test
  void everyKindOfRequestHasALoad() {
    try (MeasuredMember member = new MeasuredMember(vertx, directory);
        Flood flood = new Flood(1)) {
      Loads.all().stream()
          .filter(load -> !load.isState() && load.count() > Load.count(Contents.SIZES.get(0)))
          .filter(load -> !load.equals(V1Loads.ENDED_WATCHES))
          .forEach(load -> load.begin().accept(member, flood));
      List<Class<?>> kinds =
          kinds(Request.class).filter(each -> !FOLLOW_UPS.contains(each)).toList();

      member.sendUntil(flood, () -> member.served().containsAll(kinds));

      assertThat(member.served()).containsAll(kinds);
    }
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(LoadCoverageTest::kinds)
        : Stream.of(type);
  }

  @Test
  void everyPartOfTheStateHasALoadOrIsBounded() {
    Stream<String> parts =
        Stream.of(StateMachine.class, Store.class)
            .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
            .filter(field -> !field.getType().isPrimitive())
            .filter(field -> !Modifier.isStatic(field.getModifiers()))
            .map(Field::getName);

    assertThat(parts.filter(part -> !BOUNDED.contains(part)))
        .containsExactlyInAnyOrderElementsOf(FILLED_BY.keySet());
    assertThat(Loads.all()).map(Load::name).containsAll(FILLED_BY.values());
  }
}
