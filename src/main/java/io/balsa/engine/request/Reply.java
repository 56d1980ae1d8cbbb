package io.balsa.engine.request;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The answer of a member to a request. */
public sealed interface Reply {
  /** Of a reply that lists leases or their keys, what it keeps in the heap; else 0. */
  default long heapBytes() {
    return 0;
  }

  /**
   * A long reply, which counts against the budget until {@link Request.AnswerClose} names it. A
   * {@code ReplicaClient} unwraps it, and closes it once its caller has had it.
   */
  record Held(long answer, Reply reply) implements Reply {}

  /** {@link Done}, unless the result is a machine's refusal. */
  static Reply of(long revision, OpResult result) {
    return result instanceof OpResult.Answered answer && answer.refusal() != null
        ? new Refused(answer.refusal(), false, answer.value().asUtf8().orElse(""), answer.code())
        : new Done(revision, result);
  }

  /**
   * An operation on keys is done: a write is committed and applied, now or when it was sent first
   * under its name, or a read is served.
   *
   * @param revision the store's revision after the write, or at the read
   */
  record Done(long revision, OpResult result) implements Reply {}

  /**
   * An operation on keys is done, and the items of its answer can be read in parts.
   *
   * @param answer names it for {@link Request.AnswerNext}
   */
  record AnswerOpened(long answer, Result.InParts result) implements Reply {}

  /**
   * The next items of an answer, all of one section.
   *
   * @param last whether none follows
   */
  record AnswerPart(List<KeyValue> items, boolean last) implements Reply {
    public AnswerPart {
      items = List.copyOf(items);
    }
  }

  /** A compaction is committed and applied. */
  record Compacted(long revision, long compactRevision) implements Reply {}

  /**
   * One lease.
   *
   * @param clusterId tells the holder of a lock that the cluster was restored
   */
  record Lease(LeaseState lease, List<io.balsa.data.Bytes> keys, long clusterId) implements Reply {
    @Override
    public long heapBytes() {
      return keys.stream().mapToLong(key -> 64 + key.length()).sum();
    }

    public Lease {
      keys = List.copyOf(keys);
    }
  }

  /** All leases. */
  record Leases(List<LeaseState> leases) implements Reply {
    /** The heap of each, also while an API writes it. */
    public static final long LEASE_BYTES = 72;

    @Override
    public long heapBytes() {
      return leases.size() * LEASE_BYTES;
    }

    public Leases {
      leases = List.copyOf(leases);
    }
  }

  /** A lease has ended. */
  record LeaseEnded(long id, long revision) implements Reply {}

  /** The remaining times of leases are recorded. */
  record LeasesRecorded() implements Reply {}

  /**
   * The members.
   *
   * @param leader 0 for none known
   * @param changed the member that a change was about, 0 for none
   */
  record Members(long clusterId, long leader, long changed, List<Member> members) implements Reply {
    public Members {
      members = List.copyOf(members);
    }
  }

  /** The machines that are active or installed on this member, in the order of their names. */
  record Machines(List<Machine> machines) implements Reply {
    public Machines {
      machines = List.copyOf(machines);
    }
  }

  /**
   * One machine.
   *
   * @param version the active one; 0 for none
   * @param installed the versions that this member has
   * @param waitingFor the members that have not reported this member's newest version, while that
   *     is not the active one
   */
  record Machine(
      String name, int version, List<Integer> installed, List<String> waitingFor, MachineUse use) {
    public Machine {
      installed = List.copyOf(installed);
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * What a machine does, as one member sees it. Counts are since that member's start.
   *
   * @param commands the commands and timers that it has applied
   * @param refusals those of them that were refused, or parked
   * @param runNanos the time in the machine's code on this member, with queries
   * @param dueTimers whose time has come
   * @param parkedTimers that have failed
   * @param stuckThreads that were given up at their deadline and have not returned
   */
  record MachineUse(
      long commands,
      long refusals,
      long runNanos,
      long dueTimers,
      long parkedTimers,
      int stuckThreads) {
    /** Of a machine that is not active. */
    public static final MachineUse NONE = new MachineUse(0, 0, 0, 0, 0, 0);
  }

  /** Of users and roles; never {@link AuthAnswer.Refused}. */
  record Auth(AuthAnswer answer) implements Reply {}

  /**
   * A caller as the member knows it.
   *
   * @param user empty for code in the member's own process, and where users are not enforced for
   *     all who show no certificate
   * @param roles of the user, in their order
   * @param unrestricted whether it may do everything
   */
  record Identity(String user, List<String> roles, boolean unrestricted) implements Reply {
    public Identity {
      roles = List.copyOf(roles);
    }
  }

  /**
   * A hash.
   *
   * @param revision up to which keys count
   * @param compactRevision from which on they do
   */
  record Hash(long revision, long compactRevision, int hash) implements Reply {}

  /**
   * A part of a backup.
   *
   * @param backup names it for {@link Request.BackupNext}
   * @param data empty while the backup is prepared
   * @param remainingBytes an estimate of what follows, as a rule too high; exact in the last part
   * @param last whether none follows
   */
  record BackupPart(long backup, io.balsa.data.Bytes data, long remainingBytes, boolean last)
      implements Reply {}

  /** A backup is over. */
  record BackupClosed() implements Reply {}

  /** The caller has the rights of root. */
  record Permitted() implements Reply {}

  /**
   * Where a key stands in the queue of a lock.
   *
   * @param revision of this member's store
   */
  record LockPlace(State state, long revision) implements Reply {
    /** A key that is first, or holds the lock, stays so until it is deleted. */
    public enum State {
      FIRST,
      HELD,
      /** Other keys keep this key from holding the lock. */
      BEHIND,
      /** The wait has ended without a result, and must be repeated. */
      WAITING,
      GONE
    }
  }

  /** The state of this member. */
  record Status(MemberStatus status) implements Reply {}

  /**
   * This member in the last ten minutes: one sample a second, the oldest first.
   *
   * @param nowMillis by the clock of the samples
   */
  record History(long nowMillis, List<Sample> samples) implements Reply {
    public History {
      samples = List.copyOf(samples);
    }
  }

  /**
   * Not done, or not known to be done.
   *
   * @param unknown whether it may still happen: only for {@link Refusal#NO_LEADER}, {@link
   *     Refusal#TIMEOUT} and {@link Refusal#STOPPING}
   * @param detail the value found and the rule, for people
   * @param code a machine's code for its refusal; null for none
   */
  record Refused(Refusal refusal, boolean unknown, String detail, String code) implements Reply {
    /** Without a code. */
    public Refused(Refusal refusal, boolean unknown, String detail) {
      this(refusal, unknown, detail, null);
    }

    /** Certainly not done. */
    public Refused(Refusal refusal, String detail) {
      this(refusal, false, detail);
    }

    /** Certainly not done; etcd's text for the refusal says why. */
    public Refused(Refusal refusal) {
      this(refusal, refusal.etcdText());
    }

    /** Of a write that was applied, and must not look refused. */
    public static Refused answerLost(long revision, String reason) {
      return new Refused(
          Refusal.ANSWER_LOST,
          true,
          "the write was applied at revision "
              + revision
              + ", but its result cannot be delivered: "
              + reason);
    }

    /** Refused by the state machine. A write whose answer is forgotten may have been applied. */
    public Refused(Result.Refused refused) {
      this(refused.refusal(), refused.refusal() == Refusal.ANSWER_FORGOTTEN, refused.detail());
    }
  }

  /**
   * A lease as clients see it.
   *
   * @param remainingSeconds by this member's own clock
   */
  record LeaseState(long id, long ttlSeconds, long remainingSeconds) {}

  /**
   * A member of the cluster as clients see it.
   *
   * @param clientUrls empty if it has never started, or has no client port
   * @param lacksClientPort whether it has started without one
   * @param zone empty for none
   */
  record Member(
      long id,
      String name,
      List<String> peerUrls,
      List<String> clientUrls,
      boolean lacksClientPort,
      boolean learner,
      MemberState state,
      String zone) {
    public Member {
      peerUrls = List.copyOf(peerUrls);
      clientUrls = List.copyOf(clientUrls);
    }

    /** A member in manual mode. */
    public Member(
        long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
      this(id, name, peerUrls, clientUrls, false, learner, MemberState.MANUAL, "");
    }

    /** Whether it is a learner that nobody expects to run. Each rollout leaves some behind. */
    public boolean isGone() {
      return learner && (state == MemberState.STOPPED || state == MemberState.ABSENT);
    }
  }

  /** What the log says about a member's process. */
  enum MemberState {
    /** It runs in manual mode, or has not reported its mode yet. */
    MANUAL,
    /** It has announced no stop. It may still have failed. */
    ACTIVE,
    /** It has announced its stop, and waits for the others to take over. */
    STOPPING,
    /** It may exit, or has. */
    STOPPED,
    /** It is a learner that the leader has found silent. */
    ABSENT;

    /** For documents. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * How a cluster manages its own members, as one member knows it.
   *
   * @param isManagedMember whether this member runs with {@code membership=managed}
   * @param foundsAlways whether it may found an empty cluster after a total loss
   * @param isManaged whether the cluster does: all its voters run in managed mode
   * @param owesLastBackup whether this member is stopping, and no quorum is known to stay behind
   * @param awaitsHistory whether the cluster is new or restored, and has no revision of its own yet
   * @param roster the members that are not {@link MemberState#MANUAL}
   * @param steps the last ones, the oldest first
   * @param stepCounts in the cluster's life, by kind; empty while this member has no cluster
   * @param instancesMin the setting {@code min-instances}; empty in manual mode, and while this
   *     member has no cluster
   */
  record Management(
      boolean isManagedMember,
      boolean foundsAlways,
      boolean isManaged,
      boolean owesLastBackup,
      boolean awaitsHistory,
      List<Member> roster,
      List<Step> steps,
      Map<String, Long> stepCounts,
      OptionalInt instancesMin) {
    public Management {
      roster = List.copyOf(roster);
      steps = List.copyOf(steps);
      stepCounts = Collections.unmodifiableMap(new TreeMap<>(stepCounts));
    }
  }

  /**
   * Something that a managed cluster did by itself.
   *
   * @param clockMillis when it was decided, by the clock of its proposer
   * @param reason what and why, for people
   */
  record Step(long clockMillis, String kind, String reason) {}

  /**
   * The status of a member.
   *
   * @param peerClusterId by which members know each other, and in their directories; differs in a
   *     restored cluster
   * @param leader null for none known
   * @param leaderPriority of this member
   * @param progress by member, on the leader only
   * @param machines as in {@link Machines}, but from this member's own state
   * @param warnings problems that need an operator, though the member may still serve
   * @param live empty, or why this member should be restarted
   * @param notReady empty, or why this member should get no traffic
   */
  record MemberStatus(
      long clusterId,
      long peerClusterId,
      Member self,
      Member leader,
      int leaderPriority,
      long term,
      long commitIndex,
      long appliedIndex,
      long revision,
      long compactRevision,
      long stateHash,
      Agreement agreement,
      List<Progress> progress,
      Tolerance tolerance,
      Management management,
      Wal wal,
      StoreSize store,
      Disk disk,
      Memory memory,
      Counters counters,
      List<Machine> machines,
      Surroundings surroundings,
      List<Warning> warnings,
      List<String> live,
      List<NotReady> notReady) {
    public MemberStatus {
      progress = List.copyOf(progress);
      machines = List.copyOf(machines);
      warnings = List.copyOf(warnings);
      live = List.copyOf(live);
      notReady = List.copyOf(notReady);
    }

    /** Returns the texts of {@link #notReady}, which are empty if the member is ready. */
    public List<String> ready() {
      return notReady.stream().map(NotReady::text).toList();
    }

    /** Whether puts are refused because of the quota or the index's share of memory. */
    public boolean lacksSpace() {
      return store.isOverQuota() || memory.indexFull();
    }

    /** Empty, or why this member's own state cannot be trusted; also among {@link #ready}. */
    public List<String> corruption() {
      return agreement.corruptionOf(self.id());
    }
  }

  /**
   * A reason why a member should get no traffic.
   *
   * @param code for programs
   * @param text for people
   */
  record NotReady(Code code, String text) {
    /** The kinds of reason. */
    public enum Code {
      /** The member fails its liveness check too. */
      NOT_LIVE,
      DIVERGED,
      STOPPING,
      /** The member is a learner, and the number of voters has no limit. */
      NOT_VOTER,
      NO_LEADER,
      /** The member lacks entries or a snapshot, or has not finished its start. */
      CATCHING_UP,
      MACHINE_STUCK,
      /** The cluster is changing its voters, or may need this member as one. */
      VOTERS_CHANGING,
      /** The instance waits to bootstrap or join a cluster. */
      WAITING;

      /** Returns the spelling in JSON, such as {@code no-leader}. */
      public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
      }

      /** Returns a reason of this kind. */
      public NotReady because(String text) {
        return new NotReady(this, text);
      }
    }
  }

  /**
   * What the members have agreed on through the log, and where they disagree.
   *
   * @param clusterVersion decides what an entry means: 2 for release 0.2.0, 3 for 0.3.0
   * @param agreedIndex the newest log index at which this member's state hash was found equal to
   *     the majority's; 0 for none
   * @param diverged the members, possibly this one, whose hash differs from the majority's
   * @param undecided whether hashes differ and no majority agrees, as with two members
   */
  record Agreement(
      int clusterVersion, long agreedIndex, List<Diverged> diverged, boolean undecided) {
    public Agreement {
      diverged = List.copyOf(diverged);
    }

    /** The index since which this member differs from the majority; 0 if it does not. */
    public long divergedIndex(long member) {
      return diverged.stream()
          .filter(each -> each.member() == member)
          .mapToLong(Diverged::sinceIndex)
          .findFirst()
          .orElse(0);
    }

    /** Empty, or what this member says of its own divergence, with the cure. */
    public List<String> corruptionOf(long member) {
      long index = divergedIndex(member);
      return index == 0
          ? List.of()
          : List.of(
              Text.format(
                  "this member's state differs from the majority's since index %d: %s",
                  index, Diverged.CURE));
    }
  }

  /**
   * A member whose state hash differs from the majority's, or whose log contradicts the leader's.
   *
   * @param sinceIndex the first log index at which the difference was seen
   * @param isLogContradicted whether the member has committed entries that the leader lacks. Only
   *     the member itself knows that.
   */
  record Diverged(long member, long sinceIndex, boolean isLogContradicted) {
    /** The steps that heal it. */
    public static final String CURE = "diagnose the cluster before you remove or empty any member";
  }

  /** The replication progress of a member, as its leader sees it. */
  record Progress(
      long member, String state, long match, long next, boolean recentActive, boolean learner) {}

  /**
   * How many more failures the cluster tolerates, as one member sees it.
   *
   * @param failures the working voters that may still fail without a loss of quorum; or {@link
   *     #NO_QUORUM}
   * @param silent voters, and learners that are not {@linkplain Member#isGone gone}
   */
  record Tolerance(int failures, List<Silent> silent) {
    /** The voters that can still commit an entry are no quorum. */
    public static final int NO_QUORUM = -1;

    public Tolerance {
      silent = List.copyOf(silent);
    }
  }

  /**
   * A member that this one does not reach.
   *
   * @param name empty if it has none yet
   * @param sinceMillis by this member's clock; never before this member's start, but 0 before its
   *     first look at its surroundings
   */
  record Silent(long member, String name, boolean learner, long sinceMillis) {}

  /**
   * What the log writer did since start; times in microseconds.
   *
   * @param fsyncMicrosSum of all syncs together, estimated
   * @param fsyncsWithin how many syncs took no longer than 1, 2, 4, 8 milliseconds and so on; empty
   *     before the first report
   */
  record Wal(
      long fsyncs,
      long entries,
      long bytes,
      long fsyncMicrosP50,
      long fsyncMicrosP99,
      long fsyncMicrosMax,
      long fsyncMicrosSum,
      List<Long> fsyncsWithin) {
    /** Before the first report. */
    public static final Wal NONE = new Wal(0, 0, 0, 0, 0, 0, 0, List.of());

    public Wal {
      fsyncsWithin = List.copyOf(fsyncsWithin);
    }
  }

  /**
   * How much the store holds. What it takes on the disk is this member's own affair: the others may
   * have given back more or less of what nobody can reach.
   *
   * @param bytes that the values take on this member's disk
   * @param inUseBytes of these, what can still be read or watched; the rest is given back later
   * @param liveBytes the estimated size of keys, newest values and leases, about the same on all
   *     members
   * @param quotaBytes puts are refused that would make {@code liveBytes} more
   * @param largestWriteBytes of all that this member has seen since its start
   */
  record StoreSize(
      long keys,
      long revisions,
      long bytes,
      long inUseBytes,
      long liveBytes,
      long quotaBytes,
      long largestWriteBytes) {
    /** Whether puts are refused, or at least one as large as the largest would be. */
    public boolean isOverQuota() {
      return liveBytes + largestWriteBytes > quotaBytes;
    }
  }

  /**
   * Disk space of a member without its values, in bytes; 0 in its first second.
   *
   * @param freeBytes that this member's user may still write
   * @param full whether writes are refused for lack of space
   */
  record Disk(long logBytes, long snapshotBytes, long freeBytes, boolean full) {}

  /**
   * Heap space of a member, in bytes.
   *
   * @param indexBytes of everything in the store but the values: keys, versions, leases
   * @param valueBytes of cached values, most of them recent
   * @param budgetBytes that the member may use
   * @param index its share of the budget; the use includes room to delete every key
   * @param others the other shares
   * @param keyBytes of the index's use, all but the history; may grow to 7/8 of {@code
   *     indexBytesMax}
   * @param indexBytesMax the smallest index share among the members, which limits all of them
   * @param indexFull whether writes that grow the index are refused
   */
  record Memory(
      long indexBytes,
      long valueBytes,
      long budgetBytes,
      Share index,
      List<Share> others,
      long keyBytes,
      long indexBytesMax,
      boolean indexFull) {
    public Memory {
      others = List.copyOf(others);
    }

    /** All shares of the budget. */
    public List<Share> shares() {
      return Stream.concat(Stream.of(index), others.stream()).toList();
    }
  }

  /**
   * A share of the memory budget.
   *
   * @param name the same in {@code /v1/status}, in {@code /metrics} and on the live page
   * @param usedBytes empty where the member does not count it
   */
  record Share(String name, long limitBytes, OptionalLong usedBytes) {
    /** A share whose use is known. */
    public Share(String name, long limitBytes, long usedBytes) {
      this(name, limitBytes, OptionalLong.of(usedBytes));
    }
  }

  /**
   * What a member found around its state when it last looked, which is about once a second.
   *
   * @param clockMillis the time of the look by the member's clock
   * @param startedMillis when the process started, by the same clock
   * @param heapBytes the longest heap that the JVM may have
   * @param dataDir the data directory, as an absolute path
   * @param peerUrl where it listens for other members; may have a wildcard for the host
   * @param certificates of this member
   * @param links to the other members
   * @param foreign with names that are safe to print
   * @param discoveryTrouble why discovery is down; empty if it works or is not used
   * @param warnings of the parts that run beside the engine
   * @param backups empty if this member has no backup directory
   */
  record Surroundings(
      long clockMillis,
      long startedMillis,
      long heapBytes,
      String dataDir,
      String peerUrl,
      List<Certificate> certificates,
      List<Link> links,
      List<Foreign> foreign,
      String discoveryTrouble,
      List<Warning> warnings,
      Optional<BackupState> backups) {
    /** Before the first look. */
    public static final Surroundings UNKNOWN =
        new Surroundings(0, 0, 0, "", "", List.of(), List.of(), List.of(), "");

    public Surroundings {
      certificates = List.copyOf(certificates);
      links = List.copyOf(links);
      foreign = List.copyOf(foreign);
      warnings = List.copyOf(warnings);
    }

    /** Without warnings and backups. */
    public Surroundings(
        long clockMillis,
        long startedMillis,
        long heapBytes,
        String dataDir,
        String peerUrl,
        List<Certificate> certificates,
        List<Link> links,
        List<Foreign> foreign,
        String discoveryTrouble) {
      this(
          clockMillis,
          startedMillis,
          heapBytes,
          dataDir,
          peerUrl,
          certificates,
          links,
          foreign,
          discoveryTrouble,
          List.of(),
          Optional.empty());
    }

    /** The same with only some of the links. */
    public Surroundings withLinks(Predicate<Link> kept) {
      return new Surroundings(
          clockMillis,
          startedMillis,
          heapBytes,
          dataDir,
          peerUrl,
          certificates,
          links.stream().filter(kept).toList(),
          foreign,
          discoveryTrouble,
          warnings,
          backups);
    }
  }

  /**
   * What a member knows of its cluster's scheduled backups. Other members read it too.
   *
   * @param last the file name of the last good one, in any member's directory; empty for none
   * @param lastMillis its time, by its writer's clock; 0 for none
   * @param newestInDirectory a file name in this member's own directory; empty for none
   * @param overdue empty, or why the next one is overdue, or why the directory keeps failing
   * @param failures of this member's attempts as leader, since its start
   * @param rollback empty, or the warning that a backup shows a rollback of the cluster
   */
  record BackupState(
      String last,
      long lastMillis,
      String newestInDirectory,
      Place place,
      String overdue,
      long failures,
      String rollback) {
    /** Before the member has looked. */
    public static final BackupState UNKNOWN = new BackupState("", 0, "", Place.UNKNOWN, "", 0, "");

    /** Where the backups lie. */
    public enum Place {
      UNKNOWN,
      /** Only on their writer's own disk. */
      LOCAL,
      /** Other members see them; for a single member, they are on another file system. */
      ELSEWHERE;

      /** For documents. */
      public String label() {
        return name().toLowerCase(Locale.ROOT);
      }
    }
  }

  /**
   * The certificate that expires first among those that a port depends on.
   *
   * @param port {@code client} or {@code peer}
   * @param subject safe to print
   */
  record Certificate(String port, long endsMillis, Kind kind, String subject) {
    /** The port's own certificate, a CA in its chain, or a CA that it trusts. */
    public enum Kind {
      LEAF,
      ISSUER,
      TRUSTED;

      /** As the status and the metric spell it. */
      public String label() {
        return name().toLowerCase(Locale.ROOT);
      }
    }
  }

  /**
   * A running process of another cluster, which has lately called this member or answered at the
   * address of one of its peers.
   *
   * @param clusterId by which its members know each other. It equals this member's if the same
   *     founders have founded twice
   * @param name of its member, as it says; empty if it has not
   */
  record Foreign(long clusterId, String name) {}

  /**
   * The connection that this member opened to another one, or tries to open.
   *
   * @param url where; empty before the first attempt
   * @param trouble why the last attempt failed; empty while connected
   * @param troubleCode the kind of that failure, such as {@code tls}; empty if none is known
   * @param clockAheadMillis how far the other clock is ahead of this one; 0 if it is not known
   * @param downSinceMillis by this member's clock, since when there has been no connection; 0 while
   *     connected. Never before this member's start
   * @param roundTripMicros of the latest ping on this connection; 0 if there was none
   */
  record Link(
      long member,
      String url,
      boolean connected,
      String trouble,
      String troubleCode,
      long clockAheadMillis,
      long downSinceMillis,
      long roundTripMicros) {
    /** Creates a link without a round-trip time, whose failure, if any, is of no known kind. */
    public Link(
        long member,
        String url,
        boolean connected,
        String trouble,
        long clockAheadMillis,
        long downSinceMillis) {
      this(member, url, connected, trouble, "", clockAheadMillis, downSinceMillis, 0);
    }
  }

  /**
   * A problem that a member sees itself.
   *
   * @param name the same in {@code /v1/status}, in {@code /metrics}, on the live page and in {@code
   *     balsa doctor}
   * @param detail with figures, for people
   * @param kind tells the cases of one name apart, such as {@code bucket} and {@code directory} for
   *     {@code backup-overdue}. This field and the following ones are empty where they do not apply
   * @param condition the detail without its advice, for a reader that has better advice
   * @param machines the state machines that the warning is about
   * @param command the ID of the command that does not return
   */
  record Warning(
      String name,
      String detail,
      String kind,
      String condition,
      List<String> machines,
      String command) {
    public static final String DIVERGED = "diverged";
    public static final String FOREIGN_CLUSTER = "foreign-cluster";
    public static final String COPY_VOTED = "copy-voted";
    public static final String VOTER_SILENT = "voter-silent";
    public static final String MEMBER_IMPAIRED = "member-impaired";
    public static final String VOTERS_SHARE_NODE = "voters-share-node";
    public static final String NO_QUORUM = "no-quorum";
    public static final String NOT_MANAGED = "not-managed";
    public static final String DISK_FULL = "disk-full";
    public static final String OVER_QUOTA = "over-quota";
    public static final String NEAR_QUOTA = "near-quota";
    public static final String HEAP_FULL = "heap-full";
    public static final String HEAP_SMALL = "heap-small";
    public static final String FSYNC_SLOW = "fsync-slow";
    public static final String CERTIFICATE_ENDED = "certificate-ended";
    public static final String CERTIFICATE_ENDS = "certificate-ends";
    public static final String CLOCKS_APART = "clocks-apart";
    public static final String LEADER_PAUSING = "leader-pausing";
    public static final String ADDRESS_UNREACHABLE = "address-unreachable";
    public static final String NO_DISCOVERY = "no-discovery";
    public static final String PEERS_INSECURE = "peers-insecure";
    public static final String BACKUP_OVERDUE = "backup-overdue";
    public static final String BACKUP_LOCAL = "backup-local";
    public static final String ROLLED_BACK = "rolled-back";
    public static final String SETTINGS = "settings";
    public static final String MACHINE_STUCK = "machine-stuck";
    public static final String MACHINE_MISSING = "machine-missing";
    public static final String MACHINE_NEWER = "machine-newer";
    public static final String MACHINE_CLOCK_AHEAD = "machine-clock-ahead";
    public static final String MACHINE_OVERLOADED = "machine-overloaded";
    public static final String TIMERS_PARKED = "timers-parked";
    public static final String BAD_VALUE = "bad-value";
    public static final String WAITING = "waiting";

    /** All that there are. */
    public static final List<String> NAMES =
        List.of(
            DIVERGED,
            FOREIGN_CLUSTER,
            COPY_VOTED,
            VOTER_SILENT,
            MEMBER_IMPAIRED,
            VOTERS_SHARE_NODE,
            NO_QUORUM,
            NOT_MANAGED,
            DISK_FULL,
            OVER_QUOTA,
            NEAR_QUOTA,
            HEAP_FULL,
            HEAP_SMALL,
            FSYNC_SLOW,
            CERTIFICATE_ENDED,
            CERTIFICATE_ENDS,
            CLOCKS_APART,
            LEADER_PAUSING,
            ADDRESS_UNREACHABLE,
            NO_DISCOVERY,
            PEERS_INSECURE,
            BACKUP_OVERDUE,
            BACKUP_LOCAL,
            ROLLED_BACK,
            SETTINGS,
            MACHINE_STUCK,
            MACHINE_MISSING,
            MACHINE_NEWER,
            MACHINE_CLOCK_AHEAD,
            MACHINE_OVERLOADED,
            TIMERS_PARKED,
            BAD_VALUE,
            WAITING);

    public Warning {
      machines = List.copyOf(machines);
    }

    /** Creates a warning that has only a name and a text. */
    public Warning(String name, String detail) {
      this(name, detail, "", "", List.of(), "");
    }

    /** Returns a copy that has this kind. */
    public Warning withKind(String newKind) {
      return new Warning(name, detail, newKind, condition, machines, command);
    }
  }

  /**
   * This member at one moment. Counts are since its start.
   *
   * @param atMillis by a clock of the member that tells no date
   * @param leader 0 for none known
   * @param revision of the store
   * @param reads served
   * @param requestsFailed as in {@link Counters}
   * @param writeMicrosP50 the median of the writes that this member answered in the second before
   * @param writeMicrosP99 99 of 100 took no longer
   * @param fsyncs of the log
   * @param fsyncMicros of these together
   * @param liveBytes as in {@link StoreSize}
   * @param inUseBytes as in {@link StoreSize}
   * @param diskBytes of values, log and snapshots
   * @param memoryBytes of the heap, for the store
   */
  record Sample(
      long atMillis,
      long term,
      long leader,
      long revision,
      long reads,
      long requestsFailed,
      long writeMicrosP50,
      long writeMicrosP99,
      long fsyncs,
      long fsyncMicros,
      long liveBytes,
      long inUseBytes,
      long diskBytes,
      long memoryBytes) {}

  /**
   * Counts since start, for metrics.
   *
   * @param requestsFailed requests that the replica could not serve, for example without a leader,
   *     in time or within the quota; not those that were wrong or not permitted
   */
  record Counters(
      long leaderChanges,
      long proposalsPending,
      long proposalsApplied,
      long proposalsFailed,
      long readsServed,
      long requestsFailed,
      long watches,
      long watchesCutOff,
      long leases,
      long leasesExpired,
      long snapshotsTaken,
      long snapshotsInstalled) {}
}
