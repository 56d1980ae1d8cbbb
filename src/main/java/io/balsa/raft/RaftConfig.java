package io.balsa.raft;

import io.balsa.data.Checks;
import io.balsa.raft.log.LogStorage;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.ProgressTracker;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * The settings of a {@link RawNode}; create them with {@link #builder}. Sizes are sums of {@link
 * io.balsa.raft.message.Entry#encodedBytes} unless stated otherwise, and {@link #UNLIMITED}
 * disables a byte limit.
 *
 * @param id this member's id: any value except 0, −1 and −2. Never reuse the id of a member that
 *     was removed or has lost its storage.
 * @param electionTicks a follower campaigns after a random timeout of electionTicks to 2 ×
 *     electionTicks − 1 ticks without hearing from a leader; must exceed heartbeatTicks
 * @param heartbeatTicks the interval between a leader's heartbeats; at least 1
 * @param storage the durable log, which the core reads and the application writes
 * @param applied the last index that the application's state includes at the start; committed
 *     entries after it are returned in Readys. 0 means the index before the storage's first entry,
 *     so set it if the log keeps entries from before the snapshot.
 * @param asyncStorageWrites whether storing and applying are requested by messages: see the
 *     {@linkplain io.balsa.raft package description}
 * @param maxMessageBytes the maximum size of the entries in one append request; a larger entry is
 *     sent alone
 * @param maxCommittedBytesPerReady the maximum size of committed entries that were returned in a
 *     Ready and not yet acknowledged as applied; positive
 * @param maxUncommittedBytes the maximum data size of the entries that a leader has appended and
 *     not yet applied; positive. A proposal that would exceed it is dropped, unless no such data is
 *     pending.
 * @param maxInflightMessages the maximum number of unacknowledged append requests to one member; at
 *     least 1
 * @param maxInflightBytes the maximum size of unacknowledged entries sent to one member; at least
 *     1, and at least maxMessageBytes
 * @param checkQuorum whether a leader steps down after an election timeout without hearing from a
 *     quorum, and members ignore vote requests while they hear from a leader
 * @param preVote whether a member runs a pre-vote round before it increments its term (Raft thesis
 *     §9.6)
 * @param readOnlyOption how reads are confirmed; {@code LEASE_BASED} needs checkQuorum
 * @param disableProposalForwarding whether a follower drops proposals instead of forwarding them to
 *     the leader
 * @param disableConfChangeValidation whether a leader appends every well-formed configuration
 *     change, even while another is pending; for applications that check changes themselves
 * @param stepDownOnRemoval whether a leader becomes a follower when it applies its own removal or
 *     demotion. With either value, call {@link RawNode#transferLeader} before such a change.
 * @param random the source of the randomized election timeouts; seed it differently on each member
 * @param observer receives the core's events
 */
public record RaftConfig(
    long id,
    int electionTicks,
    int heartbeatTicks,
    LogStorage storage,
    long applied,
    boolean asyncStorageWrites,
    long maxMessageBytes,
    long maxCommittedBytesPerReady,
    long maxUncommittedBytes,
    int maxInflightMessages,
    long maxInflightBytes,
    boolean checkQuorum,
    boolean preVote,
    ReadOnlyOption readOnlyOption,
    boolean disableProposalForwarding,
    boolean disableConfChangeValidation,
    boolean stepDownOnRemoval,
    RandomGenerator random,
    RaftObserver observer) {
  /** No limit. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is invalid
   * @throws NullPointerException if a setting is null
   */
  public RaftConfig {
    Checks.argument(
        id != Message.NOBODY && id != Message.APPEND_THREAD && id != Message.APPLY_THREAD,
        "config: id must be neither 0 nor that of a storage thread: %x",
        id);
    Checks.argument(
        heartbeatTicks > 0, "config: heartbeatTicks must be positive: %d", heartbeatTicks);
    Checks.argument(
        electionTicks > heartbeatTicks,
        "config: electionTicks must exceed heartbeatTicks: %d <= %d",
        electionTicks,
        heartbeatTicks);
    Objects.requireNonNull(storage, "config: storage is missing");
    Checks.argument(applied >= 0, "config: applied must not be negative: %d", applied);
    Checks.argument(
        maxMessageBytes >= 0, "config: maxMessageBytes must not be negative: %d", maxMessageBytes);
    Checks.argument(
        maxCommittedBytesPerReady > 0,
        "config: maxCommittedBytesPerReady must be positive: %d",
        maxCommittedBytesPerReady);
    Checks.argument(
        maxUncommittedBytes > 0,
        "config: maxUncommittedBytes must be positive: %d",
        maxUncommittedBytes);
    Checks.argument(
        maxInflightMessages > 0,
        "config: maxInflightMessages must be positive: %d",
        maxInflightMessages);
    Checks.argument(
        maxInflightBytes > 0, "config: maxInflightBytes must be positive: %d", maxInflightBytes);
    Checks.argument(
        maxInflightBytes >= maxMessageBytes,
        "config: maxInflightBytes must not be below maxMessageBytes: %d < %d",
        maxInflightBytes,
        maxMessageBytes);
    Checks.argument(
        readOnlyOption != ReadOnlyOption.LEASE_BASED || checkQuorum,
        "config: readOnlyOption LEASE_BASED needs checkQuorum");
    Objects.requireNonNull(readOnlyOption, "config: readOnlyOption is missing");
    Objects.requireNonNull(random, "config: random is missing");
    Objects.requireNonNull(observer, "config: observer is missing");
  }

  /** Returns a builder with the required settings, and defaults for the others. */
  public static Builder builder(long id, LogStorage storage, RandomGenerator random) {
    return new Builder(id, storage, random);
  }

  ProgressTracker.Limits inflightLimits() {
    return new ProgressTracker.Limits(maxInflightMessages, maxInflightBytes);
  }

  /** Builds a {@link RaftConfig}. Values are checked by {@link #build}. */
  public static final class Builder {
    private final long id;
    private final LogStorage storage;
    private final RandomGenerator random;
    private int electionTicks = 10;
    private int heartbeatTicks = 1;
    private long applied;
    private boolean asyncStorageWrites;
    private long maxMessageBytes = 1L << 20;
    private long maxCommittedBytesPerReady = 64L << 20;
    private long maxUncommittedBytes = 256L << 20;
    private int maxInflightMessages = 256;
    private long maxInflightBytes = 64L << 20;
    private boolean checkQuorum = true;
    private boolean preVote = true;
    private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
    private boolean disableProposalForwarding;
    private boolean disableConfChangeValidation;
    private boolean stepDownOnRemoval = true;
    private RaftObserver observer = RaftObserver.NONE;

    private Builder(long id, LogStorage storage, RandomGenerator random) {
      this.id = id;
      this.storage = storage;
      this.random = random;
    }

    /** Sets {@link RaftConfig#electionTicks()}; 10 by default. */
    public Builder electionTicks(int value) {
      electionTicks = value;
      return this;
    }

    /** Sets {@link RaftConfig#heartbeatTicks()}; 1 by default. */
    public Builder heartbeatTicks(int value) {
      heartbeatTicks = value;
      return this;
    }

    /** Sets {@link RaftConfig#applied()}; 0 by default. */
    public Builder applied(long value) {
      applied = value;
      return this;
    }

    /** Sets {@link RaftConfig#asyncStorageWrites()}; false by default. */
    public Builder asyncStorageWrites(boolean value) {
      asyncStorageWrites = value;
      return this;
    }

    /** Sets {@link RaftConfig#maxMessageBytes()}; 1 MiB by default. */
    public Builder maxMessageBytes(long value) {
      maxMessageBytes = value;
      return this;
    }

    /** Sets {@link RaftConfig#maxCommittedBytesPerReady()}; 64 MiB by default. */
    public Builder maxCommittedBytesPerReady(long value) {
      maxCommittedBytesPerReady = value;
      return this;
    }

    /** Sets {@link RaftConfig#maxUncommittedBytes()}; 256 MiB by default. */
    public Builder maxUncommittedBytes(long value) {
      maxUncommittedBytes = value;
      return this;
    }

    /** Sets {@link RaftConfig#maxInflightMessages()}; 256 by default. */
    public Builder maxInflightMessages(int value) {
      maxInflightMessages = value;
      return this;
    }

    /** Sets {@link RaftConfig#maxInflightBytes()}; 64 MiB by default. */
    public Builder maxInflightBytes(long value) {
      maxInflightBytes = value;
      return this;
    }

    /** Sets {@link RaftConfig#checkQuorum()}; true by default. */
    public Builder checkQuorum(boolean value) {
      checkQuorum = value;
      return this;
    }

    /** Sets {@link RaftConfig#preVote()}; true by default. */
    public Builder preVote(boolean value) {
      preVote = value;
      return this;
    }

    /** Sets {@link RaftConfig#readOnlyOption()}; {@code SAFE} by default. */
    public Builder readOnlyOption(ReadOnlyOption value) {
      readOnlyOption = value;
      return this;
    }

    /** Sets {@link RaftConfig#disableProposalForwarding()}; false by default. */
    public Builder disableProposalForwarding(boolean value) {
      disableProposalForwarding = value;
      return this;
    }

    /** Sets {@link RaftConfig#disableConfChangeValidation()}; false by default. */
    public Builder disableConfChangeValidation(boolean value) {
      disableConfChangeValidation = value;
      return this;
    }

    /** Sets {@link RaftConfig#stepDownOnRemoval()}; true by default. */
    public Builder stepDownOnRemoval(boolean value) {
      stepDownOnRemoval = value;
      return this;
    }

    /** Sets {@link RaftConfig#observer()}; none by default. */
    public Builder observer(RaftObserver value) {
      observer = value;
      return this;
    }

    /**
     * Checks the settings and returns them.
     *
     * @throws IllegalArgumentException if a setting is invalid; the message names it and the rule
     * @throws NullPointerException if a setting is null
     */
    public RaftConfig build() {
      return new RaftConfig(
          id,
          electionTicks,
          heartbeatTicks,
          storage,
          applied,
          asyncStorageWrites,
          maxMessageBytes,
          maxCommittedBytesPerReady,
          maxUncommittedBytes,
          maxInflightMessages,
          maxInflightBytes,
          checkQuorum,
          preVote,
          readOnlyOption,
          disableProposalForwarding,
          disableConfChangeValidation,
          stepDownOnRemoval,
          random,
          observer);
    }
  }
}
