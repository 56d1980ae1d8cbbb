package io.balsa.spring;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.JobHandle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Serves the Actuator endpoint {@code balsa}, which shows the member's status, the cluster's
 * diagnosis and the jobs, and can run, pause and resume a job.
 *
 * <p>The operations block until Balsa's calls end, each of which has a deadline. In WebFlux,
 * Actuator calls such operations off the event loops. The endpoint is not available over JMX, where
 * a bridge such as Jolokia could turn a plain link into a command.
 *
 * <p>The application's JSON settings apply to the responses only if it turns off Actuator's
 * isolated JSON mapper.
 */
@WebEndpoint(id = BalsaEndpoint.ID)
final class BalsaEndpoint {
  static final String ID = "balsa";

  private static final Logger LOG = LoggerFactory.getLogger(BalsaEndpoint.class);
  private static final String JOBS = "jobs";
  private static final String JOB_NOT_FOUND = "job-not-found";
  private static final String COMMANDS_DISABLED = "commands-disabled";

  private final Supplier<BalsaStore> store;
  private final EndpointAccess access;

  /** Gets the store only for a request, so that a lazy store bean stays lazy. */
  BalsaEndpoint(Supplier<BalsaStore> store, EndpointAccess access) {
    this.store = store;
    this.access = access;
  }

  /** Returns every part that can be read. Without a quorum, only the jobs are missing. */
  @ReadOperation
  Map<String, Object> overview(SecurityContext caller) {
    BalsaStore balsa = store.get();
    EndpointJson json = new EndpointJson(access.failureTexts(caller));
    Map<String, CompletionStage<?>> parts = new LinkedHashMap<>();
    parts.put("status", balsa.statusAsync().thenApply(json::status));
    parts.put("findings", balsa.diagnoseAsync().thenApply(json::findings));
    parts.put(JOBS, balsa.jobsAsync().thenApply(json::jobs));

    Map<String, Object> body = new LinkedHashMap<>();
    Map<String, Object> errors = new LinkedHashMap<>();
    parts.forEach(
        (name, part) -> {
          try {
            body.put(name, part.toCompletableFuture().join());
          } catch (CompletionException e) {
            if (!(e.getCause() instanceof BalsaException failure)) {
              throw e;
            }
            errors.put(name, json.error(failure));
          }
        });
    body.put("errors", errors);
    return OperationResponseBody.of(body);
  }

  @ReadOperation
  WebEndpointResponse<Map<String, Object>> jobs(SecurityContext caller, @Selector String section) {
    return respond(caller, section, json -> ok(Map.of(JOBS, json.jobs(store.get().jobs()))));
  }

  @ReadOperation
  WebEndpointResponse<Map<String, Object>> job(
      SecurityContext caller, @Selector String section, @Selector String name) {
    return respond(
        caller,
        section,
        json -> find(name).map(job -> ok(json.job(job.info()))).orElseGet(BalsaEndpoint::noJob));
  }

  /**
   * Applies a command to a job. The command is a parameter and not a part of the path, because only
   * then does Actuator require a JSON content type. A web page cannot send that to another origin
   * without the server's consent.
   */
  @WriteOperation
  @SuppressWarnings("deprecation") // Spring Boot 3.5 does not know JSpecify's Nullable.
  WebEndpointResponse<Map<String, Object>> command(
      SecurityContext caller,
      @Selector String section,
      @Selector String name,
      @org.springframework.lang.Nullable String command,
      @org.springframework.lang.Nullable String lastDone) {
    Optional<String> refusal = access.commandRefusal();
    if (refusal.isPresent()) {
      return refused(403, EndpointJson.error(COMMANDS_DISABLED, refusal.get()));
    }
    Consumer<JobHandle> call;
    try {
      call = JobCommand.parse(command, lastDone);
    } catch (IllegalArgumentException e) {
      return refused(400, EndpointJson.error(ErrorKinds.INVALID, e.getMessage()));
    }
    return respond(
        caller,
        section,
        json -> {
          Optional<JobHandle> job = find(name);
          if (job.isEmpty()) {
            return noJob();
          }
          call.accept(job.get());
          LOG.info(
              "applied a command from the Actuator endpoint job={} command={} user={}",
              name,
              command,
              caller.getPrincipal() == null ? "anonymous" : caller.getPrincipal().getName());
          return ok(Map.of("outcome", "applied"));
        });
  }

  /** Finds only a job that has keys, because a command for a mistyped name would create a job. */
  private Optional<JobHandle> find(String name) {
    BalsaStore balsa = store.get();
    return balsa.list("balsa/job/" + name + "/").isEmpty()
        ? Optional.empty()
        : Optional.of(balsa.job(name));
  }

  /** Runs an operation below the path {@code jobs}, and turns Balsa's errors into responses. */
  private WebEndpointResponse<Map<String, Object>> respond(
      SecurityContext caller,
      String section,
      Function<EndpointJson, WebEndpointResponse<Map<String, Object>>> operation) {
    if (!section.equals(JOBS)) {
      return refused(
          404, EndpointJson.error(ErrorKinds.ROUTE_NOT_FOUND, "expected jobs or jobs/NAME"));
    }
    EndpointJson json = new EndpointJson(access.failureTexts(caller));
    try {
      return operation.apply(json);
    } catch (OutcomeUnknownException e) {
      return failed(504, "unknown", json.error(e));
    } catch (BalsaException e) {
      return refused(statusOfRefusal(e.kind()), json.error(e));
    }
  }

  /**
   * Does not pass the member's own status on. For example, a 401 would ask the caller to log in,
   * although it is the application's login that has failed.
   */
  private static int statusOfRefusal(String kind) {
    return switch (kind) {
      case ErrorKinds.INVALID -> 400;
      case ErrorKinds.PERMISSION_DENIED -> 403;
      case ErrorKinds.CONFLICT -> 409;
      default -> 503;
    };
  }

  private static WebEndpointResponse<Map<String, Object>> ok(Map<String, Object> body) {
    return response(200, body);
  }

  private static WebEndpointResponse<Map<String, Object>> noJob() {
    return refused(404, EndpointJson.error(JOB_NOT_FOUND, "the cluster has no job of that name"));
  }

  private static WebEndpointResponse<Map<String, Object>> refused(
      int status, Map<String, Object> error) {
    return failed(status, "refused", error);
  }

  private static WebEndpointResponse<Map<String, Object>> failed(
      int status, String outcome, Map<String, Object> error) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("outcome", outcome);
    body.putAll(error);
    return response(status, body);
  }

  /** Actuator writes an {@link OperationResponseBody} without the application's JSON settings. */
  private static WebEndpointResponse<Map<String, Object>> response(
      int status, Map<String, Object> body) {
    return new WebEndpointResponse<>(OperationResponseBody.of(body), status);
  }
}
