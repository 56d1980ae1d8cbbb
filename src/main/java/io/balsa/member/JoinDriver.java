package io.balsa.member;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.StopSteps;
import io.balsa.discovery.Discovery;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.net.ForeignText;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.PeerPort;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the IO for a process that is looking for its cluster. It sends the probes that a {@link
 * Joining} requests and passes the responses back, until there is a final outcome or the start is
 * aborted. Each instance is used once.
 */
final class JoinDriver {
  private static final Logger LOG = LoggerFactory.getLogger(JoinDriver.class);
  private static final long LOG_NANOS_MIN = TimeUnit.SECONDS.toNanos(3);
  private static final long LOG_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
  // Advice after a disaster names several files, and its caveats at the end must not be cut off.
  private static final int LINE_CHARACTERS_MAX = 12_000;

  private final MemberContext member;
  private final Vertx vertx;
  private final MemberTls tls;
  private final Discovery discovery;
  private final Joining joining;
  private final Promise<JoinStep> last = Promise.promise();
  private volatile JoinGrants.Callee granting = JoinGrants.Callee.NOBODY;
  private Supplier<Future<?>> beforeProbing = Future::succeededFuture;
  private MembershipFiles notes; // Null unless asCandidate() was called.
  private DataDir directory; // Null unless answering() was called.
  private Consumer<String> waiting = line -> {};
  private volatile Optional<Candidate> shown = Optional.empty();
  private Future<PeerPort> port; // Null unless it was opened.
  private Runnable endRenewal = () -> {};
  private String keptConflict = "";
  private String logged = "";
  private boolean hasWarned;
  private long loggedNanos;
  private long repeatNanos = LOG_NANOS_MIN;

  /**
   * Creates a driver that has not started yet.
   *
   * @param aborted a future that fails to abort the start
   */
  JoinDriver(MemberContext member, Joining joining, Future<?> aborted) {
    this.member = member;
    this.vertx = member.vertx();
    this.tls = member.tls();
    this.discovery = member.discovery();
    this.joining = joining;
    aborted.onFailure(last::tryFail);
  }

  /**
   * Makes the driver respond on the peer port while it probes, for a process without a transport.
   * The driver then also fails if the process loses its data directory, as an engine would.
   */
  JoinDriver answering(DataDir directory, Optional<JoinGrantStore> grants) {
    this.directory = directory;
    if (!member.config().hasPeerUrl()) {
      return this;
    }
    beforeProbing =
        () -> {
          if (port == null) {
            port =
                PeerPort.open(
                        vertx, member.options().peers(tls), grants, () -> granting, () -> shown)
                    .andThen(ifSucceeded(open -> endRenewal = tls.useForPeers(open::renew)));
          }
          return port;
        };
    return this;
  }

  /**
   * Makes the driver store each {@link Candidate} and then publish it to peers. This applies to a
   * managed process that is {@link #answering}.
   *
   * @param waiting receives the latest reason for waiting in each round, once the port is open. The
   *     reason is empty until one is known
   */
  JoinDriver asCandidate(MembershipFiles notes, Consumer<String> waiting) {
    this.notes = notes;
    this.waiting = waiting;
    return this;
  }

  /** Runs probe rounds, and returns the first step that is not a {@link JoinStep.ProbeRound}. */
  Future<JoinStep> run() {
    next(Map.of());
    return last.future()
        .eventually(() -> StopSteps.attempt("close the peer port", this::closePort));
  }

  private Future<Void> closePort() {
    if (port == null) {
      return Future.succeededFuture();
    }
    return port.transform( // An abort may arrive while the port is opening.
        open -> {
          endRenewal.run();
          return open.succeeded() ? open.result().close() : Future.succeededFuture();
        });
  }

  private void next(Map<String, PeerAnswer> answers) {
    if (last.future().isComplete()) {
      return;
    }
    checkDirectory() // The future captures exceptions, which a timer callback would lose.
        .map(none -> joining.next(answers, discover(), System.nanoTime()))
        .compose(
            step -> {
              if (step instanceof JoinStep.ProbeRound probe) {
                return probe(probe).andThen(ifSucceeded(this::next));
              }
              last.tryComplete(step);
              return Future.succeededFuture();
            })
        .onFailure(last::tryFail);
  }

  private Future<Void> checkDirectory() {
    try {
      if (directory != null) {
        directory.checkHeld();
      }
      return Future.succeededFuture();
    } catch (StorageException e) {
      return Future.failedFuture(e);
    }
  }

  private DiscoveryResult discover() {
    if (discovery == null || !joining.needsDiscovery(System.nanoTime())) {
      return DiscoveryResult.NONE;
    }
    return new DiscoveryResult(
        discovery.sightings().stream()
            .map(each -> new DiscoveryResult.Peer(each.name(), each.peerUrls()))
            .toList(),
        discovery.failure().orElse(""),
        discovery.isFailureTransient());
  }

  private Future<Map<String, PeerAnswer>> probe(JoinStep.ProbeRound probe) {
    granting = probe.granting();
    log(probe.waitingFor(), probe.needsOperator());
    return keep(probe.conflict())
        .compose(kept -> show(probe.candidate()))
        .compose(kept -> unlessOver(() -> beforeProbing.get().mapEmpty()))
        .compose(open -> unlessOver(() -> pause(probe)))
        .compose(paused -> unlessOver(() -> probeAll(probe)));
  }

  private <T> Future<T> unlessOver(Supplier<Future<T>> step) {
    return last.future().isComplete() ? Future.failedFuture("over") : step.get();
  }

  private Future<?> keep(String conflict) {
    if (conflict.equals(keptConflict)) {
      return Future.succeededFuture();
    }
    keptConflict = conflict;
    return vertx.executeBlocking(
        () -> {
          notes.storeConflict(conflict);
          return null;
        });
  }

  private Future<?> show(Optional<Candidate> candidate) {
    if (candidate.equals(shown)) {
      return Future.succeededFuture();
    }
    return vertx.executeBlocking(
        () -> {
          if (candidate.isPresent()) {
            notes.store(candidate.get());
          }
          shown = candidate;
          return null;
        });
  }

  private Future<Void> pause(JoinStep.ProbeRound probe) {
    waiting.accept(ForeignText.of(logged, LINE_CHARACTERS_MAX));
    return vertx.timer(Math.max(1, probe.pauseMillis()));
  }

  private Future<Map<String, PeerAnswer>> probeAll(JoinStep.ProbeRound probe) {
    PeerDirectory peers = new PeerDirectory(vertx, tls.peer(), probe.timeoutMillis());
    List<Future<PeerAnswer>> pending =
        probe.urls().stream().map(url -> peers.ask(url, probe.question())).toList();
    return Future.all(pending)
        .map(
            done -> {
              Map<String, PeerAnswer> answers = new LinkedHashMap<>();
              for (int i = 0; i < pending.size(); i++) {
                answers.put(probe.urls().get(i), pending.get(i).result());
              }
              LOG.debug("asked peers answers={}", ForeignText.of(answers.toString()));
              return answers;
            });
  }

  /**
   * Logs a line, limiting how often it repeats. A managed member backs off, as it may wait for
   * days.
   */
  private void log(String line, boolean isWarning) {
    boolean isRepeated = line.equals(logged) && isWarning == hasWarned;
    if (line.isEmpty() || (isRepeated && System.nanoTime() - loggedNanos < repeatNanos)) {
      return;
    }
    boolean backsOff = isRepeated && member.config().managed().isPresent();
    repeatNanos = backsOff ? Math.min(2 * repeatNanos, LOG_NANOS_MAX) : LOG_NANOS_MIN;
    logged = line;
    loggedNanos = System.nanoTime();
    hasWarned = isWarning;
    if (isWarning) {
      LOG.warn("{}", ForeignText.of(line, LINE_CHARACTERS_MAX));
    } else {
      LOG.info("{}", ForeignText.of(line, LINE_CHARACTERS_MAX));
    }
  }
}
