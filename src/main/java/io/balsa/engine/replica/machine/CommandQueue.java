package io.balsa.engine.replica.machine;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.RaftInput;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The requests for one machine that the leader of one term has taken and not run. Each sequence of
 * a member keeps its order. A request that cannot be run in time is refused before its member stops
 * waiting, which would leave its outcome unknown.
 */
final class CommandQueue {
  private static final long JOB_BYTES = 200; // Beside its input.

  /** A client's request. */
  record Job(MachineEntry.Ticket ticket, MachineEntry.Submission submission, long sinceNanos) {
    /** Whether its member has stopped waiting for it. */
    boolean isLate(long nowNanos) {
      return nowNanos - deadlineNanos() >= 0;
    }

    private long deadlineNanos() {
      return sinceNanos + TimeUnit.MILLISECONDS.toNanos(submission.timeoutMillis());
    }

    private long bytes() {
      return JOB_BYTES + submission.input().length();
    }
  }

  private final ReplicaState state;
  private final MachineUsage machineUsage;
  private final Backlog<Job> waiting =
      new Backlog<>(job -> job.ticket().run(), Job::sinceNanos, Job::deadlineNanos);
  private final Map<Long, Long> lastNumbers = new HashMap<>(); // By the run of a member.
  private long bytes;

  CommandQueue(ReplicaState state, MachineUsage machineUsage) {
    this.machineUsage = machineUsage;
    this.state = state;
  }

  /**
   * Takes the new ones of these, as far as there is room. One that the network has repeated or
   * delayed is dropped: its member may have sent it again already.
   */
  void add(List<Job> jobs, long bytesMax) {
    List<Job> refused = new ArrayList<>();
    for (Job job : jobs) {
      MachineEntry.Ticket ticket = job.ticket();
      if (ticket.number() > lastNumbers.getOrDefault(ticket.run(), 0L)) {
        lastNumbers.put(ticket.run(), ticket.number());
        if (bytes < bytesMax) {
          waiting.add(job);
          bytes += job.bytes();
        } else {
          refused.add(job);
        }
      }
    }
    if (!refused.isEmpty()) {
      machineUsage.overloaded();
      String detail =
          Text.format("commands of %d bytes are waiting at the leader, which is the limit", bytes);
      refuse(refused, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    }
  }

  long bytes() {
    return bytes;
  }

  /** The next that can be run in time; null for none. */
  Job poll() {
    List<Job> late = new ArrayList<>();
    Job job = waiting.poll();
    for (; job != null && !waiting.hasTime(job, state.nowNanos()); job = waiting.poll()) {
      bytes -= job.bytes();
      late.add(job);
    }
    refuseAsLate(late);
    bytes -= job == null ? 0 : job.bytes();
    return job;
  }

  /** As {@link Backlog#ran}. */
  void ran(MachineRun run, long elapsedNanos) {
    waiting.ran(run, elapsedNanos);
  }

  /** Puts back the one that was taken last, which has had no effect. */
  void putBack(Job job) {
    waiting.putBack(job);
    bytes += job.bytes();
  }

  /** Refuses those that can no longer be run in time. */
  void shed() {
    refuseAsLate(takeIf(job -> !waiting.hasTime(job, state.nowNanos())));
  }

  private void refuseAsLate(List<Job> late) {
    if (!late.isEmpty()) {
      machineUsage.overloaded();
      String detail =
          Text.format(
              "the leader could not run the command in time, and %d others are waiting",
              waiting.size() + late.size() - 1);
      refuse(late, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    }
  }

  /** Refuses those that came before this time, or whose time is nearly over. */
  void refuseBefore(long nanos, Reply.Refused refused) {
    refuse(
        takeIf(job -> job.sinceNanos() - nanos < 0 || !waiting.hasTime(job, state.nowNanos())),
        refused);
  }

  private List<Job> takeIf(Predicate<Job> condition) {
    List<Job> taken = waiting.takeIf(condition);
    taken.forEach(job -> bytes -= job.bytes());
    return taken;
  }

  /** Refuses jobs without an entry. They must have no outcome that may still be applied. */
  void refuse(List<Job> jobs, Reply.Refused refused) {
    Map<Long, List<Long>> numbers = new TreeMap<>();
    for (Job job : jobs) {
      MachineEntry.Ticket ticket = job.ticket();
      numbers.computeIfAbsent(ticket.member(), first -> new ArrayList<>()).add(ticket.number());
    }
    numbers.forEach(
        (member, each) ->
            state
                .out()
                .toRaft(new RaftInput.Refuse(member, each, refused.refusal(), refused.detail())));
  }
}
