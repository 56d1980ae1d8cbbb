package io.balsa.engine.membership;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryOrder;
import io.balsa.engine.ReplicaInput;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What a running managed member does while no member in sight has a leader. It tells a person how
 * to recover, carries out a {@link RecoveryOrder} that names it, and follows a cluster that was
 * recovered without it. A cluster with a leader follows none: that one was recovered by mistake.
 */
final class LostQuorum {
  private final ManagedSettings settings;
  private final Consumer<ReplicaInput> replica;
  private final Lasting leaderless = new Lasting();
  private final Lasting ordered = new Lasting();
  private final Lasting doubted = new Lasting();
  private String advice = "";

  /** How long something has been true in every round. */
  private static final class Lasting {
    private long sinceNanos;
    private long millis = -1; // While it is false.

    void note(boolean isTrue, long nowNanos) {
      sinceNanos = millis < 0 ? nowNanos : sinceNanos;
      millis = isTrue ? (nowNanos - sinceNanos) / 1_000_000 : -1;
    }
  }

  /**
   * @param replica gets the advice for the status
   */
  LostQuorum(ManagedSettings settings, Consumer<ReplicaInput> replica) {
    this.settings = settings;
    this.replica = replica;
  }

  /** Ends a round in which a member had a leader. */
  void sawLeader() {
    Stream.of(leaderless, ordered, doubted).forEach(lasting -> lasting.note(false, 0));
    advise("");
  }

  /** Ends any other round. Returns a step if the member must stop. */
  Optional<JoinStep> next(ClusterDescription self, Survey survey, Sight sight, long nowNanos) {
    leaderless.note(true, nowNanos);
    List<ClusterDescription> answers = survey.answers(ClusterDescription.class);
    List<Long> members = self.members().stream().map(MemberInfo::id).toList();
    Optional<ClusterDescription> successor =
        answers.stream()
            .filter(cluster -> cluster.succeeds(settings.token(), self.clusterId(), members))
            .findFirst();
    if (successor.isPresent()) {
      // Lost voters that return must not get the time to elect a leader of their own.
      return isLost() || !self.pulse().hadLeader()
          ? Optional.of(new JoinStep.Replaced(successor.get().clusterId()))
          : Optional.empty();
    }
    Survivors survivors =
        Survivors.among(
            self.clusterId(), Stream.concat(Stream.of(self), answers.stream()).toList());
    List<RecoveryOrder> orders = orders(survey);
    advise(survivors.advice(orders));
    Optional<RecoveryOrder> own = survivors.choose(orders).filter(Survivors.orderFor(self)::equals);
    ordered.note(own.isPresent(), nowNanos);
    doubted.note(own.isPresent() && (survey.mayHideData() || !sight.failure().isEmpty()), nowNanos);
    // An instance that hangs may have a longer log, but must not prevent the recovery for ever.
    boolean isInDoubt = doubted.millis >= 0 && doubted.millis < settings.voterTimeoutMillis();
    return ordered.millis >= settings.steadyMillis() && !isInDoubt
        ? own.map(JoinStep.Recover::new)
        : Optional.empty();
  }

  /** For the log: with users and without a quorum, nobody can log in to read the status. */
  String line() {
    return isLost() && !advice.isEmpty() ? "no leader is known: " + advice : "";
  }

  /** Whether it is more than an election. */
  private boolean isLost() {
    return leaderless.millis >= settings.steadyMillis();
  }

  /** Of all instances in sight. New ones may have an order that the survivors' settings lack. */
  private List<RecoveryOrder> orders(Survey survey) {
    return Stream.of(
            settings.recovery().stream(),
            survey.answers(ClusterDescription.class).stream()
                .flatMap(member -> member.pulse().order().stream()),
            survey.answers(Candidate.class).stream()
                .flatMap(candidate -> candidate.order().stream()))
        .flatMap(orders -> orders)
        .toList();
  }

  private void advise(String now) {
    if (!now.equals(advice)) {
      advice = now;
      replica.accept(new ReplicaInput.WayOut(now));
    }
  }
}
