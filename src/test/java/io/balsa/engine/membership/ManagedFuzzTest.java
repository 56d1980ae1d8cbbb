package io.balsa.engine.membership;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.fuzz.Fuzzer;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoding of the data that managed members exchange. */
class ManagedFuzzTest {
  private static final RestoreRequest ORDER = new RestoreRequest("b.db", 86_400_000, true);

  @Test
  void logSummaries() {
    new Fuzzer<>(
            getClass(),
            "log summary",
            MalformedException.class,
            input -> LogSummary.decode(Bytes.wrap(input)))
        .samples(
            random ->
                new LogSummary(
                        random.nextLong(), lineage(random), List.of(1L, 2L), List.of(3L), 4, 5, 6)
                    .encode()
                    .toArray())
        .encodedBy(summary -> summary.encode().toArray())
        .run();
  }

  private static Lineage lineage(Random random) {
    Lineage lineage = Lineage.NONE;
    for (int left = random.nextInt(4); left > 0; left--) {
      lineage =
          lineage.followedBy(
              new Lineage.Link(
                  random.nextLong(),
                  left,
                  6,
                  7,
                  Optional.of(ORDER).filter(any -> random.nextBoolean()),
                  Optional.of(new RecoveryRequest(1, 2, new EntryId(3, 4)))
                      .filter(any -> random.nextBoolean())));
    }
    return lineage;
  }

  @Test
  void candidates() {
    new Fuzzer<>(
            getClass(),
            "candidate",
            MalformedException.class,
            input -> Candidate.decode(Bytes.wrap(input)))
        .samples(random -> candidate(random).encode().toArray())
        .encodedBy(candidate -> candidate.encode().toArray())
        .run();
  }

  @Test
  void rosters() {
    new Fuzzer<>(
            getClass(),
            "roster",
            MalformedException.class,
            input -> {
              Roster roster = new Roster();
              roster.decode(new ByteReader(Bytes.wrap(input)));
              return encoded(roster);
            })
        .samples(random -> encoded(roster(random)).toArray())
        .encodedBy(Bytes::toArray)
        .run();
  }

  private static Candidate candidate(Random random) {
    MemberInfo member =
        new MemberInfo(
            ChangePlanner.idOf(random.nextLong()), "n", List.of("http://n:1"), List.of());
    BootstrapPlan.Founder self =
        new BootstrapPlan.Founder(member, new RosterEntry.Profile("zone", 5));
    Optional<BootstrapPlan> plan =
        Optional.of(new BootstrapPlan(List.of(self), random.nextBoolean()))
            .filter(any -> random.nextBoolean());
    return new Candidate(
        self,
        random.nextLong(),
        "token",
        3,
        3,
        random.nextBoolean(),
        false,
        plan,
        Optional.of(BackupOffer.ready("b.db", random.nextLong(), 7))
            .map(
                offer ->
                    random.nextBoolean()
                        ? offer
                        : offer.withRanking(
                            new BackupOffer.RankingInfo(
                                ORDER, true, false, 5, List.of(1L), "careful")))
            .filter(any -> random.nextBoolean()),
        Optional.of(new RecoveryRequest(random.nextLong(), 1, new EntryId(2, 3)))
            .filter(any -> random.nextBoolean()),
        random.nextBoolean() ? "node" : "",
        Optional.empty());
  }

  private static Roster roster(Random random) {
    Roster roster = new Roster();
    RosterEntry.Kind[] kinds = RosterEntry.Kind.values();
    for (long member = random.nextInt(4); member > 0; member--) {
      roster.register(
          member, new RosterEntry.Presence(new RosterEntry.Profile("", 5), random.nextBoolean()));
      RosterEntry.Step step =
          new RosterEntry.Step(kinds[random.nextInt(kinds.length)], member, "why");
      roster.mark(new RosterEntry.Mark(step, 1, List.of(member)));
    }
    return roster;
  }

  private static Bytes encoded(Roster roster) {
    ByteWriter writer = new ByteWriter(64);
    roster.encode(writer);
    return writer.toBytes();
  }
}
