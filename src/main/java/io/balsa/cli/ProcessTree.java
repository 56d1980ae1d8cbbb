package io.balsa.cli;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A child process and its descendants. A descendant that this class has seen stays in the tree
 * after its parent has ended, when the operating system no longer links the two. This class is
 * thread-safe.
 */
final class ProcessTree {
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  ProcessTree(Process child) {
    known.add(child.toHandle());
  }

  /** Looks for new descendants, and returns the processes that still run, parents first. */
  synchronized List<ProcessHandle> alive() {
    known.removeIf(process -> !process.isAlive());
    List.copyOf(known).forEach(process -> process.descendants().forEach(known::add));
    return List.copyOf(known);
  }

  /** Sends SIGTERM to all processes. */
  void terminate() {
    alive().forEach(ProcessHandle::destroy);
  }

  /** Sends SIGKILL to all processes. */
  void kill() {
    alive().forEach(ProcessHandle::destroyForcibly);
  }
}
