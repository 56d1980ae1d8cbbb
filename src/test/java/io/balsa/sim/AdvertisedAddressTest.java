package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.replica.status.StatusReport;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the warning that a member is unreachable at its advertised address. */
class AdvertisedAddressTest {
  private static final String PRIVATE_URL = "http://172.17.0.2:2380";
  private static final String SETTING = "initial-advertise-peer-urls";

  private final ManagedWorld world =
      new ManagedWorld(Seed.of(AdvertisedAddressTest.class), ManagedFlaw.NONE);
  private final LogLines log = LogLines.warningsOf(StatusReport.class.getPackageName());

  @AfterEach
  void closeLog() {
    log.close();
  }

  @Test
  void membersThatShareAPeerUrlWarnAndStillAdmitANewcomer() {
    List<SimHost> founders = world.add(3);
    founders.forEach(host -> host.advertised = Optional.of(PRIVATE_URL));
    world.settle();
    world.run(45);

    for (SimHost founder : founders) {
      assertThat(warning(founder))
          .contains("n1, n2, n3 advertise the same peer URL " + PRIVATE_URL, SETTING);
    }
    assertThat(log.find("WARN", "n1, n2, n3", SETTING)).hasSize(3);

    SimHost newcomer = world.add();
    newcomer.advertised = Optional.of(PRIVATE_URL);
    world.await("the newcomer", 30, newcomer::isReady);
  }

  @Test
  @Tag("extended")
  void theOthersNameASeedWithAWrongAddressUntilItIsCorrected() {
    List<SimHost> founders = world.deploy(3);
    SimHost wrong = world.add();
    wrong.advertised = Optional.of(PRIVATE_URL);

    world.await("a warning", 120, () -> !warning(founders.get(0)).isEmpty());

    assertThat(warning(founders.get(0)))
        .contains(
            "n4 answers at " + wrong.url + ", but not at its advertised peer URL " + PRIVATE_URL,
            SETTING);

    wrong.advertised = Optional.empty();
    wrong.restart();
    world.settle();
    world.run(15);
    assertThat(world.hosts).allMatch(host -> warning(host).isEmpty());
  }

  @Test
  void aMemberThatNobodyReachesNamesItsOwnAddress() {
    world.deploy(3);
    SimHost wrong = world.add();
    wrong.advertised = Optional.of(PRIVATE_URL);
    wrong.isSeed = false;

    world.run(30);

    assertThat(warning(wrong))
        .contains("no member has connected to its advertised peer URL " + PRIVATE_URL, SETTING);
  }

  @Test
  @Tag("extended")
  void rolloutsReusedAddressesCrashesAndCutsRaiseNone() {
    world.dnsLagNanos = 5 * Timeline.SECONDS;
    for (SimHost old : world.deploy(4)) {
      world.awaitReady(world.add());
      world.terminate(old);
    }
    world.settle();
    world.move(world.wanted(), true);
    world.settle();
    SimHost crashed = world.follower();
    world.destroy(crashed);
    world.add().url = crashed.url;
    world.settle();
    SimHost cut = world.follower();
    world.cut(cut, world.hosts, 80 * Timeline.SECONDS);
    cut.restart();
    world.run(80);
    world.settle();

    assertThat(log.find("WARN", SETTING)).isEmpty();
  }

  private static String warning(SimHost host) {
    return host.engine().status().warnings().stream()
        .filter(warning -> warning.name().equals(Warning.ADDRESS_UNREACHABLE))
        .map(Warning::detail)
        .findFirst()
        .orElse("");
  }
}
