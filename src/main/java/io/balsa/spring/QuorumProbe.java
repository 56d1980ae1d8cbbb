package io.balsa.spring;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ForeignMember;
import io.balsa.jdk.SilentMember;
import io.balsa.jdk.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The health check, without the health types, which differ between Spring Boot 3 and 4. */
final class QuorumProbe {
  /** The status, UP or DOWN, and its details. */
  record Result(String status, Map<String, Object> details) {}

  private static final String KEY = "balsa/health"; // Need not exist.

  private final BalsaStore balsa;
  private final Duration timeout;
  private final MemberReadiness readiness; // Null unless the member is managed.

  QuorumProbe(BalsaStore balsa, Duration timeout, MemberReadiness readiness) {
    this.readiness = readiness;
    this.balsa = balsa;
    this.timeout = timeout;
  }

  /** Blocks for at most the timeout. In WebFlux, Spring Boot calls it off the event loops. */
  Result run() {
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    // A check that waits for a lost quorum may fail by the platform's own timeout.
    boolean needsQuorum = readiness == null || readiness.isStrict();
    CompletableFuture<?> read =
        needsQuorum
            ? balsa.getAsync(KEY).toCompletableFuture()
            : CompletableFuture.completedFuture(null);
    CompletableFuture<Status> status = balsa.statusAsync().toCompletableFuture();
    Map<String, Object> details = new LinkedHashMap<>();
    try {
      Status known = await(status, deadline);
      describe(known, details);
      if (readiness != null && !admits(known, details)) {
        return new Result("DOWN", details);
      }
      awaitQuorum(read, deadline);
      return new Result("UP", details);
    } catch (TimeoutException e) {
      String missing = details.isEmpty() ? "no member" : "no quorum";
      details.put("error", missing + " answered within " + timeout.toMillis() + " ms");
    } catch (ExecutionException e) {
      details.put("error", Objects.toString(e.getCause().getMessage(), e.getCause().toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      details.put("error", "the health check was interrupted");
    }
    return new Result("DOWN", details);
  }

  /** Whether the managed member counts as ready. Adds why it is not, or would not be. */
  private boolean admits(Status status, Map<String, Object> details) {
    readiness.observe(status);
    boolean isReady = readiness.isReady();
    List<String> reasons = new ArrayList<>(status.notReadyReasons());
    if (reasons.isEmpty() && status.failuresTolerated().orElse(0) < 0) {
      reasons.add("the member reaches no quorum");
    }
    if (!reasons.isEmpty()) {
      details.put(isReady ? "warning" : "error", String.join("; ", reasons));
    }
    return isReady;
  }

  private static void describe(Status status, Map<String, Object> details) {
    details.put("member", status.name());
    details.put("leader", status.isLeader());
    details.put("revision", status.revision());
    details.put("version", status.version());
    status.failuresTolerated().ifPresent(failures -> details.put("failuresTolerated", failures));
    if (!status.silentMembers().isEmpty()) {
      details.put(
          "silentMembers", status.silentMembers().stream().map(QuorumProbe::describe).toList());
    }
    if (!status.foreignMembers().isEmpty()) {
      details.put(
          "foreignMembers", status.foreignMembers().stream().map(QuorumProbe::describe).toList());
    }
    if (!status.warnings().isEmpty()) {
      details.put("warnings", status.warnings());
    }
  }

  /** As plain values, which any JSON mapper of the application can write. */
  private static Map<String, Object> describe(SilentMember member) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("id", member.id());
    details.put("name", member.name());
    details.put("learner", member.learner());
    details.put("since", member.since().toString());
    return details;
  }

  private static Map<String, Object> describe(ForeignMember member) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("peerClusterId", member.peerClusterId());
    details.put("name", member.name());
    return details;
  }

  private static void awaitQuorum(CompletableFuture<?> read, long deadline)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      await(read, deadline);
    } catch (ExecutionException e) {
      // A member checks the permission for a key only after a quorum has confirmed the read.
      if (!(e.getCause() instanceof RefusedException refused
          && refused.kind().equals(ErrorKinds.PERMISSION_DENIED))) {
        throw e;
      }
    }
  }

  private static <T> T await(CompletableFuture<T> call, long deadline)
      throws InterruptedException, ExecutionException, TimeoutException {
    return call.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
  }
}
