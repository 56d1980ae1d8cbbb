package io.balsa.engine.replica.machine;

import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.legacy.MissingMachineException;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.replica.cluster.Resend;
import io.balsa.engine.replica.state.Machines;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.command.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Agrees on the version of each machine. A member repeats its report while it has a version that is
 * newer than the active one, and the leader activates the newest that all members have reported.
 * Reports expire, because a member may restart with older code.
 */
final class MachineVersions {
  private static final Logger LOG = LoggerFactory.getLogger(MachineVersions.class);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Reported(List<Integer> versions, long term, long nanos) {}

  /** Of one machine that is installed here. */
  private static final class Offer {
    private final Map<Long, Reported> reports = new HashMap<>(); // By member.
    private final Resend report = new Resend();
    private final Resend activation = new Resend();
  }

  private final ReplicaState state;
  private final MachineCode code;
  // Without the machines that were removed since this process started.
  private final Map<String, Offer> offers = new TreeMap<>();

  MachineVersions(ReplicaState state) {
    this.state = state;
    this.code = state.options().machines;
    code.names().forEach(name -> offers.put(name, new Offer()));
  }

  /** Whether this member wants the cluster to run the machine. */
  boolean isOffered(String machine) {
    return offers.containsKey(machine);
  }

  /**
   * An entry was applied just now.
   *
   * @throws MissingMachineException as {@link Machines#requireCode}
   */
  void applied(long origin, MachineEntry entry, Result result) {
    String machine = entry.machine();
    if (entry instanceof MachineEntry.Report report && isOffered(machine)) {
      Reported reported = new Reported(report.versions(), state.applied().term(), state.nowNanos());
      offers.get(machine).reports.put(origin, reported);
      offers.get(machine).reports.keySet().retainAll(state.membership().members().keySet());
    } else if (entry instanceof MachineEntry.Activation) {
      state.machines().requireCode();
      LOG.info("machine active name={} version={}", machine, active(machine));
    } else if (entry instanceof MachineEntry.Removal && result instanceof Result.Written) {
      if (!state.isCatchingUp()) { // Otherwise an earlier process has seen it.
        offers.remove(machine);
      }
      LOG.info("machine removed name={}", machine);
    }
  }

  void propose(Consumer<Envelope.Payload> proposals) {
    if (state.isCatchingUp()) {
      return;
    }
    offers.forEach(
        (machine, offer) -> {
          List<Integer> newer = newer(machine);
          if (!newer.isEmpty() && offer.report.isDue(state)) {
            proposals.accept(new MachineEntry.Report(machine, newer));
          }
          OptionalInt common =
              newer.stream()
                  .mapToInt(version -> version)
                  .filter(version -> lacking(offer, version).isEmpty())
                  .max();
          if (state.view().isLeader() && common.isPresent() && offer.activation.isDue(state)) {
            proposals.accept(new MachineEntry.Activation(machine, common.getAsInt()));
          }
        });
  }

  int active(String machine) {
    return state.machines().active().getOrDefault(machine, 0);
  }

  private List<Integer> newer(String machine) {
    return code.versions(machine).stream().filter(version -> version > active(machine)).toList();
  }

  private List<MemberInfo> lacking(Offer offer, int version) {
    return state.membership().present().stream()
        .filter(member -> !has(offer.reports.get(member.id()), version))
        .toList();
  }

  private boolean has(Reported reported, int version) {
    return reported != null
        && reported.versions().contains(version)
        && reported.term() == state.view().term()
        && state.nowNanos() - reported.nanos() < REPORT_NANOS;
  }

  /** The names of the other members that hold back this member's newest version. */
  List<String> waitingFor(String machine) {
    List<Integer> newer = newer(machine);
    if (newer.isEmpty() || !isOffered(machine)) {
      return List.of();
    }
    return lacking(offers.get(machine), newer.get(newer.size() - 1)).stream()
        .filter(member -> member.id() != state.self())
        .map(member -> member.name().isEmpty() ? Long.toHexString(member.id()) : member.name())
        .sorted()
        .toList();
  }
}
