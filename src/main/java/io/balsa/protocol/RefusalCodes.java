package io.balsa.protocol;

import io.balsa.data.Refusal;

/**
 * The codes of a refusal in every API.
 *
 * @param http the HTTP status, which is also the failure code on the event bus
 * @param kind a stable name for programs, in problem documents and on the event bus
 * @param title the kind in a few words
 * @param grpc the status code of gRPC
 */
public record RefusalCodes(int http, String kind, String title, GrpcCode grpc) {
  /** The codes of {@code refusal}. There is no default: a new refusal must choose its codes. */
  public static RefusalCodes of(Refusal refusal) {
    return switch (refusal) {
      case INVALID,
          KEY_EMPTY,
          VALUE_WITH_IGNORE_VALUE,
          LEASE_WITH_IGNORE_LEASE,
          TOO_MANY_OPERATIONS,
          NESTED_TOO_DEEP,
          ANSWER_TOO_LARGE,
          TOO_MUCH_WORK,
          AUTHENTICATION_FAILED,
          INVALID_MANAGEMENT,
          USER_EMPTY,
          ROLE_EMPTY ->
          codes(400, "invalid", "invalid request", GrpcCode.INVALID_ARGUMENT);
      case DUPLICATE_KEY ->
          codes(400, "duplicate-key", "key written twice", GrpcCode.INVALID_ARGUMENT);
      case FUTURE_REVISION ->
          codes(400, "future-revision", "revision in the future", GrpcCode.OUT_OF_RANGE);
      case NO_CREDENTIALS ->
          codes(401, "no-credentials", "no credentials", GrpcCode.INVALID_ARGUMENT);
      case TOKEN_INVALID -> codes(401, "token-invalid", "token invalid", GrpcCode.UNAUTHENTICATED);
      case TOKEN_STALE -> codes(401, "token-stale", "token stale", GrpcCode.INVALID_ARGUMENT);
      case PERMISSION_DENIED ->
          codes(403, "permission-denied", "permission denied", GrpcCode.PERMISSION_DENIED);
      case KEY_NOT_FOUND -> codes(404, "key-not-found", "key not found", GrpcCode.INVALID_ARGUMENT);
      case LEASE_NOT_FOUND -> codes(404, "lease-not-found", "lease not found", GrpcCode.NOT_FOUND);
      case MEMBER_NOT_FOUND ->
          codes(404, "member-not-found", "member not found", GrpcCode.NOT_FOUND);
      case LEASE_EXISTS -> codes(409, "lease-exists", "lease exists", GrpcCode.FAILED_PRECONDITION);
      case MEMBER_EXISTS ->
          codes(409, "member-exists", "member exists", GrpcCode.FAILED_PRECONDITION);
      case CONFLICT,
          NOT_ENABLED,
          ROOT_USER_MISSING,
          ROOT_ROLE_MISSING,
          USER_EXISTS,
          USER_NOT_FOUND,
          ROLE_EXISTS,
          ROLE_NOT_FOUND,
          ROLE_NOT_GRANTED,
          PERMISSION_NOT_GRANTED ->
          codes(409, "conflict", "change not possible now", GrpcCode.FAILED_PRECONDITION);
      case ANSWER_FORGOTTEN ->
          codes(409, "answer-forgotten", "response no longer stored", GrpcCode.FAILED_PRECONDITION);
      case ANSWER_LOST ->
          codes(
              409,
              "answer-lost",
              "applied, but the result is unavailable",
              GrpcCode.FAILED_PRECONDITION);
      case NOT_A_NUMBER -> codes(409, "not-a-number", "not a number", GrpcCode.FAILED_PRECONDITION);
      case COUNTER_OVERFLOW ->
          codes(409, "counter-overflow", "sum too large", GrpcCode.OUT_OF_RANGE);
      case COMPACTED -> codes(410, "compacted", "revision compacted", GrpcCode.OUT_OF_RANGE);
      case PRECONDITION_FAILED ->
          codes(412, "precondition-failed", "precondition failed", GrpcCode.FAILED_PRECONDITION);
      case IDEMPOTENCY_KEY_REUSED ->
          codes(422, "idempotency-key-reused", "idempotency key reused", GrpcCode.INVALID_ARGUMENT);
      case COMMAND_REFUSED ->
          codes(422, "command-refused", "refused by the machine", GrpcCode.FAILED_PRECONDITION);
      case COMMAND_LIMIT ->
          codes(422, "command-limit", "machine exceeded a limit", GrpcCode.FAILED_PRECONDITION);
      case MACHINE_NOT_FOUND ->
          codes(404, "machine-not-found", "machine not found", GrpcCode.NOT_FOUND);
      case MACHINE_INACTIVE ->
          codes(503, "machine-inactive", "machine not active", GrpcCode.UNAVAILABLE);
      case TOO_MANY_REQUESTS ->
          codes(429, "too-many-requests", "too many requests", GrpcCode.RESOURCE_EXHAUSTED);
      case VALUE_CORRUPT -> codes(503, "value-corrupt", "value corrupt", GrpcCode.DATA_LOSS);
      case DIVERGED -> codes(503, "diverged", "member diverged", GrpcCode.UNAVAILABLE);
      case NO_LEADER -> codes(503, "no-leader", "no leader", GrpcCode.UNAVAILABLE);
      case STOPPING -> codes(503, "stopping", "member stopping", GrpcCode.UNAVAILABLE);
      case TIMEOUT -> codes(504, "timeout", "no response in time", GrpcCode.UNAVAILABLE);
      case SPACE_EXCEEDED ->
          codes(507, "space-exceeded", "store full", GrpcCode.RESOURCE_EXHAUSTED);
      case DISK_FULL -> codes(507, "disk-full", "disk full", GrpcCode.RESOURCE_EXHAUSTED);
    };
  }

  private static RefusalCodes codes(int http, String kind, String title, GrpcCode grpc) {
    return new RefusalCodes(http, kind, title, grpc);
  }
}
