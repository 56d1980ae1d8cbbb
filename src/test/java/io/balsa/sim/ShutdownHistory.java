package io.balsa.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * Records what one {@link ShutdownApplication} did and observed, for the {@link ShutdownJudge}. All
 * times are virtual milliseconds.
 */
final class ShutdownHistory {
  /** The time of an event that has not happened. Adding a duration to it does not overflow. */
  static final long NEVER = Long.MAX_VALUE / 2;

  /** The calls that cancel work and then wait for it. */
  enum Stop {
    CLOSE_ROUTINE,
    SUSPEND,
    UNDEPLOY,
    CLOSE_SESSION,
    CLOSE_CLIENT
  }

  /**
   * A routine, a scoped call, or the holder of a bare lock. A routine may run its work several
   * times.
   */
  static final class Task {
    final String name;
    final boolean isBare;
    final List<Run> runs = new ArrayList<>();
    long cancelledMillis = NEVER; // The first stop that covered this task.
    long undeployedMillis = NEVER;
    long closedMillis = NEVER; // When the task's session or client finished closing.

    Task(String name, boolean isBare) {
      this.isBare = isBare;
      this.name = name;
    }
  }

  /** One execution of a task's work under a lock. */
  static final class Run {
    final Task task;
    final Lock lock;
    long notifiedMillis = NEVER; // When the work learned of a cancellation or a job's timeout.
    long endedMillis = NEVER;

    Run(Task task, Lock lock) {
      this.task = task;
      this.lock = lock;
    }
  }

  /** One acquisition of a lock. The lock counts as released once its key has left the store. */
  static final class Lock {
    final String key;
    long releasedMillis = NEVER;

    Lock(String key) {
      this.key = key;
    }
  }

  /** One call that stops tasks, from its start until it returns. */
  static final class Wait {
    final Stop stop;
    final List<Task> tasks;
    final long startMillis;
    final boolean isInShutdown; // Whether the shutdown had begun when the wait started.
    long returnedMillis = NEVER;
    boolean hasFailed;

    Wait(Stop stop, List<Task> tasks, long startMillis, boolean isInShutdown) {
      this.stop = stop;
      this.tasks = List.copyOf(tasks);
      this.startMillis = startMillis;
      this.isInShutdown = isInShutdown;
    }

    List<Run> runs() {
      return tasks.stream().flatMap(task -> task.runs.stream()).toList();
    }
  }

  final List<Task> tasks = new ArrayList<>();
  final List<Wait> waits = new ArrayList<>();
  long shutdownMillis = NEVER; // The first announceStop() or close of the client.
  long closedMillis = NEVER; // When the client finished closing.

  List<Run> runs() {
    return tasks.stream().flatMap(task -> task.runs.stream()).toList();
  }
}
