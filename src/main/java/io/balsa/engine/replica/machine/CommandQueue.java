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
 * Queues, on the leader, the commands that wait to run on one application state machine. An
 * instance lasts for one term. Members send their commands in numbered sequences, and the queue
 * preserves the order within each sequence.
 *
 * <p>A command that cannot run before its deadline is refused early. A timeout would instead leave
 * the client unsure whether the command took effect.
 */
final class CommandQueue {
  private static final long JOB_BYTES = 200; // The memory of a job, excluding its input.

  /** A client's request. */
  record Job(MachineEntry.Ticket ticket, MachineEntry.Submission submission, long sinceNanos) {
    /** Returns whether the submitting member has stopped waiting for this job. */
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
  // The highest ticket number seen in each sequence, keyed by Ticket.run.
  private final Map<Long, Long> lastNumbers = new HashMap<>();
  private long bytes;

  CommandQueue(ReplicaState state, MachineUsage machineUsage) {
    this.machineUsage = machineUsage;
    this.state = state;
  }

  /**
   * Queues the new jobs, and refuses those for which there is no room. A job that the network has
   * duplicated or reordered is dropped, because its member may already have sent it again.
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

  /**
   * Removes and returns the next job that can run in time, or null. Refuses late jobs on the way.
   */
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

  /** Records how long a run took; see {@link Backlog#ran}. */
  void ran(MachineRun run, long elapsedNanos) {
    waiting.ran(run, elapsedNanos);
  }

  /** Puts a job that has had no effect back at the front of its sequence. */
  void putBack(Job job) {
    waiting.putBack(job);
    bytes += job.bytes();
  }

  /** Refuses the jobs that can no longer run in time. */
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

  /** Refuses the jobs that arrived before the given time, or whose deadline is too close. */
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

  /**
   * Refuses jobs without writing a log entry. None of them may have an outcome that could still be
   * applied.
   */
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
