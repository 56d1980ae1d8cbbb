package io.balsa.sim;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchStream;
import io.balsa.client.core.ClientErrors;
import io.balsa.data.Bytes;
import io.balsa.history.Action;
import io.balsa.history.Linearizability;
import io.balsa.history.Operation;
import io.balsa.history.Result;
import io.balsa.history.RevisionOrder;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks what the {@link EmbeddedApplication}s have observed in one cluster history. Keys must be
 * linearizable, watches must deliver each change once and in order, and no job period may run after
 * it is done.
 */
final class Observations {
  /** The prefix of all names. A restored history begins without keys under its prefix. */
  final String prefix;

  final ClientHolds holds;

  private final Timeline timeline;
  private final Verdict verdict;
  private final Map<Long, Operation> operations = new TreeMap<>();
  private final NavigableMap<Long, String> changes = new TreeMap<>(); // By revision.
  private final List<Watched> watches = new ArrayList<>();
  private long calls;
  private long donePeriodMillis;

  Observations(Timeline timeline, Verdict verdict, String prefix) {
    this.timeline = timeline;
    this.verdict = verdict;
    this.prefix = prefix;
    this.holds = new ClientHolds(timeline, verdict);
  }

  // ---- Keys

  /** Records a call that has just been made. Its outcome is unknown until it has a response. */
  Future<?> record(String key, Action action, Future<Result> call) {
    long number = ++calls;
    long invoked = timeline.now();
    if (action.isWrite()) {
      operations.put(number, Operation.unknown(0, Bytes.utf8(key), action, invoked));
    }
    return call.recover(
            failure ->
                ClientErrors.is(failure, ErrorKinds.PRECONDITION_FAILED)
                    ? Future.succeededFuture(new Result.NotMet())
                    : Future.failedFuture(failure))
        .andThen(
            outcome -> {
              if (outcome.succeeded()) {
                Operation answered =
                    new Operation(
                        0, Bytes.utf8(key), action, outcome.result(), invoked, timeline.now());
                operations.put(number, answered);
                if (answered.hasWritten()) {
                  changed(answered.revision(), describe(key, action));
                }
              } else if (outcome.cause() instanceof RefusedException) {
                operations.remove(number);
              }
            });
  }

  private static String describe(String key, Action action) {
    if (action instanceof Action.Put put) {
      return key + "=" + put.value().asUtf8().orElseThrow();
    }
    return action instanceof Action.PutIf put
        ? key + "=" + put.value().asUtf8().orElseThrow()
        : key;
  }

  /** Records a change that a writer or a watch has observed. */
  private void changed(long revision, String change) {
    String known = changes.putIfAbsent(revision, change);
    verdict.require(
        known == null || known.equals(change),
        "revision %d is both %s and %s",
        revision,
        known,
        change);
  }

  // ---- Watches

  /** One watch, through all its resumptions. */
  final class Watched {
    private final String member;
    private final WatchStream stream;
    private final long from;
    private final Set<Long> revisions = new TreeSet<>();
    private long last;

    private Watched(String member, WatchStream stream) {
      this.member = member;
      this.stream = stream;
      this.from = stream.resumeFrom();
    }

    void told(WatchEvent event) {
      verdict.require(
          event.revision() > last,
          "the watch of %s tells revision %d after %d",
          member,
          event.revision(),
          last);
      last = event.revision();
      revisions.add(last);
      for (Change change : event.changes()) {
        changed(
            last, change.item().keyText() + (change.isDelete() ? "" : "=" + change.item().text()));
      }
    }

    private void judge() {
      long until = Math.max(last + 1, stream.resumeFrom());
      for (long revision : changes.subMap(from, Math.max(from, until)).keySet()) {
        Violation.unless(
            revisions.contains(revision),
            "the watch of %s has skipped revision %d",
            member,
            revision);
      }
    }
  }

  /** Registers a watch that is open and has delivered no event yet. */
  Watched watches(SimEngine engine, WatchStream stream) {
    Watched watched = new Watched(engine.identity.name(), stream);
    watches.add(watched);
    return watched;
  }

  // ---- The job

  /** A run begins, with a lock that has not expired. */
  void jobBegins(String runner, long periodMillis) {
    verdict.require(
        periodMillis > donePeriodMillis,
        "%s runs the job for %d, which is done for %d",
        runner,
        periodMillis,
        donePeriodMillis);
  }

  void jobDone(long periodMillis) {
    donePeriodMillis = Math.max(donePeriodMillis, periodMillis);
  }

  /** Checks what only the whole history shows. */
  void judge() {
    List<Operation> history = List.copyOf(operations.values());
    Linearizability.check(history)
        .or(() -> RevisionOrder.check(history))
        .ifPresent(
            violation -> {
              throw new Violation(violation.text());
            });
    watches.forEach(Watched::judge);
  }
}
