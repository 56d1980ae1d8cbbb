package io.balsa.engine.membership.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which instances become the first voters of a new cluster. */
class BootstrapPlanTest {
  @ParameterizedTest
  @CsvSource({
    "/x /x /y /y /z, 1 3 5",
    "a/x a/x a/y b/z b/z, 1 3 4",
    "a/x a/y a/z b/v c/w, 1 4 5",
    // Nodes count only if all instances name one.
    "/x /x /y /z /, 1 2 3"
  })
  void theZonesTakeTurnsAndWithinThemTheNodes(String places, String voters) {
    List<Candidate> candidates = new ArrayList<>();
    for (String place : places.split(" ", -1)) {
      String[] parts = place.split("/", -1);
      candidates.add(candidate(candidates.size() + 1L, parts[0], parts[1]));
    }

    assertThat(BootstrapPlan.of(candidates).voters())
        .extracting(founder -> Long.toString(founder.member().id()))
        .containsExactly(voters.split(" ", -1));
  }

  @Test
  void theNodeFollowsAllThatEarlierReleasesRead() throws MalformedException {
    Bytes without = candidate(1, "a", "").encode();
    Bytes with = candidate(1, "a", "x").encode();

    assertThat(with.slice(0, without.length())).isEqualTo(without);
    assertThat(Candidate.decode(with).node()).isEqualTo("x");
    assertThat(Candidate.decode(without).node()).isEmpty();
  }

  private static Candidate candidate(long id, String zone, String node) {
    MemberInfo member = new MemberInfo(id, "n" + id, List.of("http://n" + id), List.of());
    return new Candidate(
        new BootstrapPlan.Founder(member, new RosterEntry.Profile(zone, 5)),
        id,
        "token",
        3,
        3,
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        node,
        Optional.empty());
  }
}
