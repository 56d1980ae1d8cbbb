package io.balsa.engine.replica.machine;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.RaftInput;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The requests for one machine that the leader of one term has taken and not run, in order. */
final class CommandQueue {
  private static final long JOB_BYTES = 200; // Beside its input.

  /** A client's request. */
  record Job(MachineEntry.Ticket ticket, MachineEntry.Submission submission, long sinceNanos) {
    /** Whether its member has stopped waiting for it. */
    boolean isLate(long nowNanos) {
      return nowNanos - sinceNanos >= TimeUnit.MILLISECONDS.toNanos(submission.timeoutMillis());
    }

    private long bytes() {
      return JOB_BYTES + submission.input().length();
    }
  }

  private final ReplicaState state;
  private final Deque<Job> waiting = new ArrayDeque<>();
  private final Map<Long, Long> lastNumbers = new HashMap<>(); // By the run of a member.
  private long bytes;

  CommandQueue(ReplicaState state) {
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
      String detail =
          Text.format("commands of %d bytes are waiting at the leader, which is the limit", bytes);
      refuse(refused, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    }
  }

  long bytes() {
    return bytes;
  }

  /** The next that somebody waits for; null for none. */
  Job poll() {
    for (Job job = waiting.poll(); job != null; job = waiting.poll()) {
      bytes -= job.bytes();
      if (!job.isLate(state.nowNanos())) {
        return job;
      }
    }
    return null;
  }

  /** Puts back the one that was taken last, which has had no effect. */
  void putBack(Job job) {
    waiting.addFirst(job);
    bytes += job.bytes();
  }

  /** Refuses those that came before this time. */
  void refuseBefore(long nanos, Reply.Refused refused) {
    List<Job> old = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().sinceNanos() - nanos < 0) {
      bytes -= waiting.element().bytes();
      old.add(waiting.remove());
    }
    refuse(old, refused);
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
