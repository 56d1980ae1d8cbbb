package io.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.server.Launch.Running;
import io.balsa.config.Flag;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LaunchTest {
  @TempVertx private Vertx vertx;
  private final Map<String, Promise<Running>> starts = new HashMap<>();
  private final Map<String, Promise<Void>> ends = new HashMap<>();
  private final List<String> stopped = new ArrayList<>();
  private final List<String> served = new ArrayList<>();
  private Launch launch;

  @BeforeEach
  void create() {
    launch =
        new Launch(
            (same, config) -> starts.get(config.name()).future(),
            vertx,
            LoggerFactory.getLogger(LaunchTest.class));
  }

  @Test
  void returnsWhenEveryMemberWasRemoved() throws Exception {
    starts("a");
    starts("b");
    ends.get("a").complete();
    ends.get("b").complete();

    launch.await(List.of(config("a"), config("b")), () -> served.add("all"));

    assertThat(served).containsExactly("all");
    assertThat(stopped).containsExactly("a", "b");
  }

  @Test
  void failsWithTheReasonWhenAMemberHadToStopAndStopsTheOthers() throws Exception {
    starts("a");
    starts("b");
    ends.get("b").fail("wal: force failed: no space left on device");

    assertThatThrownBy(() -> launch.await(List.of(config("a"), config("b")), () -> {}))
        .isInstanceOf(Launch.Failure.class)
        .hasMessage("wal: force failed: no space left on device");
    assertThat(stopped).containsExactly("a", "b");
  }

  @Test
  void servesNobodyWhenAMemberCannotStartAndStopsThoseThatDid() throws Exception {
    starts("a");
    starts.put("b", Promise.promise());
    starts.get("b").fail("cannot listen on http://127.0.0.1:2379: address already in use");

    assertThatThrownBy(
            () -> launch.await(List.of(config("a"), config("b")), () -> served.add("all")))
        .isInstanceOf(Launch.Failure.class)
        .hasMessage("cannot listen on http://127.0.0.1:2379: address already in use");
    assertThat(served).isEmpty();
    assertThat(stopped).containsExactly("a");
  }

  @Test
  void stopsOnce() throws Exception {
    starts("a");
    ends.get("a").complete();
    launch.await(List.of(config("a")), () -> {});

    assertThat(launch.stop()).isTrue();
    assertThat(stopped).containsExactly("a");
  }

  @Test
  void onlyAManagedMemberWithBackupsGetsTimeForALastOne() throws Exception {
    Map<Flag, String> flags = new HashMap<>(Map.of(Flag.BACKUP_DIR, "backups"));
    assertThat(Launch.stopMax(MemberConfig.of(Settings.of(flags, Map.of())))).hasSeconds(10);
    flags.put(Flag.MEMBERSHIP, "managed");
    assertThat(Launch.stopMax(MemberConfig.of(Settings.of(flags, Map.of())))).hasSeconds(35);
    flags.remove(Flag.BACKUP_DIR);
    assertThat(Launch.stopMax(MemberConfig.of(Settings.of(flags, Map.of())))).hasSeconds(20);
  }

  private void starts(String name) {
    Promise<Void> ended = Promise.promise();
    ends.put(name, ended);
    Promise<Running> start = Promise.promise();
    starts.put(name, start);
    start.complete(
        new Running(
            ended.future(),
            () -> {
              stopped.add(name);
              return Future.succeededFuture();
            },
            List.of()));
  }

  private static MemberConfig config(String name) throws Exception {
    return MemberConfig.of(Settings.of(Map.of(Flag.NAME, name), Map.of()));
  }
}
