package io.balsa.data;

/**
 * Why a request was not done. A refusal keeps its name from the state machine to the client; {@code
 * protocol.RefusalCodes} maps it to the codes of each API.
 *
 * <p>Members send refusals to each other by name: a name never changes.
 */
public enum Refusal {
  /** The request breaks a rule. */
  INVALID(null),
  /** A single key is empty. */
  KEY_EMPTY("key is not provided"),
  /** A put that keeps the old value has a new one. */
  VALUE_WITH_IGNORE_VALUE("value is provided"),
  /** A put that keeps the old lease has a new one. */
  LEASE_WITH_IGNORE_LEASE("lease is provided"),
  /** A transaction has too many operations in a list. */
  TOO_MANY_OPERATIONS("too many operations in txn request"),
  /** Transactions are nested too deep. */
  NESTED_TOO_DEEP("too many operations in txn request"),
  /** The answer does not fit into the memory that is reserved for one. */
  ANSWER_TOO_LARGE(null),
  /** The write was applied, but its answer cannot be given: too large, or no longer readable. */
  ANSWER_LOST(null),
  /** The conditions or kept values of a write would hold up all other writes for too long. */
  TOO_MUCH_WORK(null),
  /** A key is put twice, or put and deleted, on one path of a transaction. */
  DUPLICATE_KEY("duplicate key given in txn request"),
  /** A put that keeps the value or the lease, of a key that does not exist. */
  KEY_NOT_FOUND("key not found"),
  /** A {@code Precondition} does not hold. */
  PRECONDITION_FAILED(null),
  /** The lease does not exist, or the session of that lease has ended. */
  LEASE_NOT_FOUND("requested lease not found"),
  /** The lease id is taken. */
  LEASE_EXISTS("lease already exists"),
  /** A read below the compact revision, or a compaction that is not above it. */
  COMPACTED("mvcc: required revision has been compacted"),
  /** The revision is above the store's. */
  FUTURE_REVISION("mvcc: required revision is a future revision"),
  /** The member does not exist. */
  MEMBER_NOT_FOUND("member not found"),
  /** Another member has the name or a peer URL. */
  MEMBER_EXISTS("Peer URLs already exists"),
  /** The change would cost the quorum, or the learner is behind, or another change is under way. */
  CONFLICT(null),
  /** The write was applied before, or may have been, and its answer is not remembered. */
  ANSWER_FORGOTTEN(null),
  /** Another kind of write was applied under the same {@code Once}. */
  IDEMPOTENCY_KEY_REUSED(null),
  /** A machine has thrown an exception, or an operator has skipped the command. */
  COMMAND_REFUSED(null),
  /** A machine has read, written or answered more than one command or query may. */
  COMMAND_LIMIT(null),
  /** No machine of this name is installed. */
  MACHINE_NOT_FOUND(null),
  /** The machine does not run yet, because not every member has reported it. */
  MACHINE_INACTIVE(null),
  /** The request needs a user. */
  NO_CREDENTIALS("user name is empty"),
  /** The token is unknown or has expired. */
  TOKEN_INVALID("invalid auth token"),
  /** The token, or the checked password, is older than the last change of users or roles. */
  TOKEN_STALE("revision of auth store is old"),
  /** The user lacks the permission. */
  PERMISSION_DENIED("permission denied"),
  /** Users are not enforced. */
  NOT_ENABLED("authentication is not enabled"),
  /** The user does not exist, or the password is wrong: the client must not learn which. */
  AUTHENTICATION_FAILED("authentication failed, invalid user ID or password"),
  ROOT_USER_MISSING("root user does not exist"),
  ROOT_ROLE_MISSING("root user does not have root role"),
  /** The change would lock out root. */
  INVALID_MANAGEMENT("invalid auth management"),
  USER_EMPTY("user name is empty"),
  USER_EXISTS("user name already exists"),
  USER_NOT_FOUND("user name not found"),
  ROLE_EMPTY("role name is empty"),
  ROLE_EXISTS("role name already exists"),
  ROLE_NOT_FOUND("role name not found"),
  ROLE_NOT_GRANTED("role is not granted to the user"),
  PERMISSION_NOT_GRANTED("permission is not granted to the role"),
  /** Too many requests wait, or the uncommitted log is too long. */
  TOO_MANY_REQUESTS("too many requests"),
  /** The store is larger than its quota. */
  SPACE_EXCEEDED("mvcc: database space exceeded"),
  /** The disk is full. */
  DISK_FULL("mvcc: database space exceeded"),
  /** A value is corrupt on this member's disk and could not be fetched from another member. */
  VALUE_CORRUPT(null),
  /** This member's state differs from that of the majority: it serves nothing. */
  DIVERGED("corrupt cluster"),
  /** No leader was known until the deadline. */
  NO_LEADER("request timed out"),
  /** The deadline passed after the request had reached a log, or may have. */
  TIMEOUT("request timed out"),
  /** The member is stopping, or has failed. */
  STOPPING("server stopped"),
  /** The key of an addition has another value than a number. */
  NOT_A_NUMBER(null),
  /** The sum of an addition does not fit in 64 bits. */
  COUNTER_OVERFLOW(null);

  private final String etcdText;

  Refusal(String etcdText) {
    this.etcdText = etcdText;
  }

  /** etcd's words, by which its clients tell errors apart; null where etcd has none. */
  public String etcdText() {
    return etcdText;
  }
}
