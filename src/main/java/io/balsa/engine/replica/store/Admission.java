package io.balsa.engine.replica.store;

import io.balsa.data.Bytes;
import io.balsa.data.OwnKeys;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.membership.ChangeDecision;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.replica.cluster.ClusterDuties;
import io.balsa.engine.replica.replication.Client;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.replication.Proposals.Cost;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.WriteKind;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.Growth;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.ConfChange;
import io.balsa.storage.DiskUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Turns requests into proposals, or refuses them. Rules that depend on the order of the log are
 * checked when the entry is applied, and so are the user's permissions on keys.
 *
 * <p>Each method that takes a request returns null if it has added a proposal, and otherwise the
 * refusal.
 */
public final class Admission {
  private static final Bytes OWN_KEYS = Bytes.utf8(OwnKeys.PREFIX);
  // The store counts this size for a lease.
  private static final long LEASE_BYTES = 320;
  // This limits the puts that keep a value. Even a short value may be long by the time they are
  // applied.
  private static final int KEEPING_PUTS_MAX = 32;

  private final ReplicaState state;
  private final ClusterDuties cluster;
  private final Quota quota;
  private final IndexQuota index;
  private final Proposals proposals;
  private final long keptBytesMax;
  private final RandomGenerator random;

  public Admission(
      ReplicaState state,
      ClusterDuties cluster,
      Quota quota,
      IndexQuota index,
      Proposals proposals,
      long keptBytesMax,
      RandomGenerator random) {
    this.keptBytesMax = keptBytesMax;
    this.state = state;
    this.cluster = cluster;
    this.quota = quota;
    this.index = index;
    this.proposals = proposals;
    this.random = random;
  }

  /** Takes the command of a {@link Request.Change}. */
  public Reply command(ClientRequest asked, Command command) {
    if (command instanceof Command.LeaseCheckpoint checkpoint) {
      return add(asked, withRenewals(checkpoint), 0, Cost.NONE, null);
    }
    if (command instanceof Command.RaiseRevision
        && state.cluster().version() < ClusterVersion.RAISED_REVISIONS) {
      return cluster.refusalBelow(ClusterVersion.RAISED_REVISIONS, "raising the revision");
    }
    return command instanceof Command.LeaseGrant grant
        ? grant(asked, grant)
        : add(asked, command, 0, Cost.NONE, null);
  }

  public Reply auth(ClientRequest asked, Request.Auth auth) {
    long growth = Auth.growth(auth.command());
    Reply refusal = growth == 0 ? null : index.checkAuth(growth, proposals.indexBytes());
    if (refusal != null) {
      return refusal;
    }
    Bytes payload = Envelope.encode(new Envelope.AuthChange(auth.command(), asked.by()));
    return add(asked, payload, new Cost(growth, 0), null);
  }

  public Reply write(ClientRequest asked, Request.Write write) {
    Once once = write.once();
    if (write.onlyIf().isImpossible()) {
      return new Reply.Refused(Refusal.PRECONDITION_FAILED, "no key can have this mod revision");
    }
    // A new cluster holds all writes until its first version, and every peer supports additions.
    boolean takesAdditions = state.cluster().hasOutcomes() || state.awaitsFirstVersion();
    if (write.op() instanceof Op.Put put && put.adds() && !takesAdditions) {
      return cluster.refusalBelow(ClusterVersion.OUTCOMES, "adding to a number");
    }
    Op op = write.onlyIf().guard(write.op());
    Optional<Ops.Violation> violation = Ops.check(op, state.options().txnOpsMax);
    if (violation.isPresent()) {
      return refused(violation.get());
    }
    String fault = once == null ? null : fault(once);
    if (fault == null && once != null && Ops.isReadOnly(op)) {
      fault = once + " must write: it only reads";
    }
    if (fault != null) {
      return new Reply.Refused(Refusal.INVALID, fault);
    }
    Command command = once == null ? new Command.Write(op) : new Command.WriteOnce(once, op);
    // At the first cluster version, applying the entry would not refuse it.
    Result.Refused reserved =
        state.cluster().isVersioned() ? null : state.machines().check(command);
    if (reserved != null) {
      return new Reply.Refused(reserved);
    }
    Reply forSession = checkSession(once, proposals);
    if (forSession != null) {
      return forSession;
    }
    long growth = Growth.of(op);
    if (growth > 0 && !quota.hasRoom(growth, proposals.bytes()) && !isRepeated(once)) {
      return quota.refuse(growth);
    }
    long indexBytes = Growth.ofIndex(op, key -> false);
    if (indexBytes > 0
        && !index.hasRoom(indexBytes + proposals.indexBytes())
        && !isRepeated(once)) {
      long newBytes = Growth.ofIndex(op, state.store()::contains);
      Reply refusal = index.check(newBytes, indexBytes, proposals.indexBytes());
      if (refusal != null) {
        return refusal;
      }
    }
    long keptBytes = Growth.ofKeptValues(op, state.store(), keptBytesMax / KEEPING_PUTS_MAX);
    Reply refusal = keptBytes > keptBytesMax && !isRepeated(once) ? checkDisk(op) : null;
    return refusal != null
        ? refusal
        : add(asked, command, growth, new Cost(indexBytes, keptBytes), WriteKind.of(write));
  }

  /**
   * Checks a write whose kept values exceed what a full disk's reserve is meant for. Each member
   * may fill its share of half the free space with such values.
   */
  private Reply checkDisk(Op op) {
    long bytes = Growth.ofKeptValues(op, state.store(), 0);
    long freeBytes = state.view().diskUse().freeBytes();
    long members = Math.max(1, state.membership().presentCount());
    if (bytes <= keptBytesMax
        || state.view().diskUse().equals(DiskUse.UNKNOWN)
        || proposals.keptBytes() + bytes <= freeBytes / 2 / members) {
      return null;
    }
    return new Reply.Refused(
        Refusal.DISK_FULL,
        Text.format(
            "the write would store %d bytes of kept values again, too much for the %d bytes that this"
                + " member's disk has free: keep fewer values at once, delete keys and compact, or enlarge the disk",
            bytes, freeBytes));
  }

  /** Returns a refusal if the index has no room to remember the result of a session's write. */
  private Reply checkSession(Once once, Proposals among) {
    Reply refusal = once == null ? null : index.checkSession(among.size());
    return refusal == null || isRepeated(once) ? null : refusal;
  }

  private static String fault(Once once) {
    if (once.session() == 0) {
      return "session must be the id of a lease: 0";
    }
    if (once.sequence() < 1) {
      return Text.format("sequence must be from 1 to %d: %d", Long.MAX_VALUE, once.sequence());
    }
    return null;
  }

  /**
   * Takes a request whose entry is for a state machine.
   *
   * @param into this member's proposals, or its submissions for that machine
   * @param bytesMax the limit on the bytes of the requests that wait there
   */
  public Reply propose(
      ClientRequest asked, MachineEntry entry, WriteKind kind, Proposals into, long bytesMax) {
    String fault = kind.once() == null ? null : fault(kind.once());
    if (fault != null) {
      return new Reply.Refused(Refusal.INVALID, fault);
    }
    Reply refusal = checkSession(kind.once(), into);
    if (refusal != null) {
      return refusal;
    }
    Client client = asked.caller().client();
    long inputBytes =
        entry instanceof MachineEntry.Submission submission ? submission.input().length() : 0;
    refusal = overload(client, inputBytes, into, bytesMax);
    if (refusal != null) {
      return refusal; // Under overload, a command that will be refused is not even encoded.
    }
    Bytes payload = Envelope.encode(entry);
    refusal = overload(client, payload.length(), into, bytesMax);
    return refusal != null
        ? refusal
        : enqueue(pending(asked, payload, Cost.NONE, null, kind), into);
  }

  /**
   * Checks the writes of a state machine's outcome against the quotas, like those of a transaction.
   *
   * @param growth the growth of the live keys
   * @param indexBytes the most by which the writes can enlarge the index, including its history
   * @return the refusal, or null if there is room
   */
  public Reply.Refused checkRoom(Footprint growth, long indexBytes) {
    if (growth.bytes() > 0 && !quota.hasRoom(growth.bytes(), proposals.bytes())) {
      return quota.refuse(growth.bytes());
    }
    return indexBytes == 0 || index.hasRoom(indexBytes + proposals.indexBytes())
        ? null
        : index.check(Math.max(0, growth.indexBytes()), indexBytes, proposals.indexBytes());
  }

  private static Reply diskFull() {
    return new Reply.Refused(
        Refusal.DISK_FULL,
        "this member's disk is full: delete keys and compact, or enlarge the disk");
  }

  /** Returns whether the write was applied before, so that it takes no more space. */
  private boolean isRepeated(Once once) {
    return once != null && state.store().remembers(once);
  }

  private Reply grant(ClientRequest asked, Command.LeaseGrant grant) {
    if (grant.ttlSeconds() < 1 || grant.ttlSeconds() > Command.LeaseGrant.TTL_SECONDS_MAX) {
      return new Reply.Refused(
          Refusal.INVALID,
          Text.format(
              "lease TTL must be from 1 to %d seconds: %d",
              Command.LeaseGrant.TTL_SECONDS_MAX, grant.ttlSeconds()));
    }
    if (!quota.hasRoom(LEASE_BYTES, proposals.bytes())) {
      return quota.refuse(LEASE_BYTES);
    }
    Reply refusal =
        index.hasRoom(LEASE_BYTES + proposals.indexBytes())
            ? null
            : index.check(LEASE_BYTES, LEASE_BYTES, proposals.indexBytes());
    if (refusal != null) {
      return refusal;
    }
    long id = grant.id();
    while (id == 0 || (grant.id() == 0 && state.store().lease(id).isPresent())) {
      id = random.nextLong() >>> 1;
    }
    long ttlSeconds = Math.max(grant.ttlSeconds(), state.options().leaseTtlSecondsMin);
    boolean mayMark = state.cluster().version() >= ClusterVersion.DROPPED_LEASES;
    Command granted = new Command.LeaseGrant(id, ttlSeconds, mayMark ? grant.emptySeconds() : 0);
    return add(asked, granted, 0, new Cost(LEASE_BYTES, 0), null);
  }

  /**
   * Adds each lease's current count of renewals, which the API that sent the checkpoint does not
   * know.
   */
  private Command withRenewals(Command.LeaseCheckpoint checkpoint) {
    List<Command.Remaining> leases = new ArrayList<>();
    for (Command.Remaining left : checkpoint.leases()) {
      state
          .store()
          .lease(left.id())
          .ifPresent(
              lease ->
                  leases.add(new Command.Remaining(left.id(), lease.renewals(), left.seconds())));
    }
    return new Command.LeaseCheckpoint(leases);
  }

  /** Takes a request to change the members. */
  public Reply change(ClientRequest asked, Function<ChangePlanner, ChangeDecision> request) {
    ChangeDecision changeDecision =
        request.apply(
            new ChangePlanner(
                state.membership(),
                state.cluster().version(),
                state.options(),
                random,
                state.clockMillis()));
    return changeDecision instanceof ChangeDecision.Propose proposal
        ? add(asked, Envelope.encode(proposal.context()), Cost.NONE, proposal.change())
        : ((ChangeDecision.Refuse) changeDecision).refusal();
  }

  /**
   * Adds a command to the proposals.
   *
   * @param bytes roughly the command's size, or 0 if it is small or its size is unknown
   */
  private Reply add(ClientRequest asked, Command command, long bytes, Cost cost, WriteKind kind) {
    if (state.view().diskFull() && command.isGrowing()) {
      return diskFull();
    }
    Client client = asked.caller().client();
    boolean isRenewal = command instanceof Command.LeaseKeepAlive;
    boolean overtakes = isRelease(command) && proposals.mayReleaseOvertake(client);
    Client payer = overtakes ? Proposals.RELEASES : client;
    // Renewals are tiny, so their number is enough of a bound.
    Reply refusal = isRenewal ? checkCount(client, proposals) : overload(payer, bytes);
    if (refusal != null) {
      return refusal; // Under overload, a write that will be refused is not even encoded.
    }
    Bytes payload = Envelope.encode(new Envelope.KeyValueCommand(command, inLog(asked.by())));
    Proposals.Pending pending = pending(asked, payload, cost, null, kind);
    if (isRenewal) {
      proposals.addRenewal(pending);
      return null;
    }
    refusal = overload(payer, payload.length());
    if (refusal == null && overtakes) {
      proposals.addRelease(pending);
      return null;
    }
    return refusal != null ? refusal : enqueue(pending, proposals);
  }

  /** Returns whether the command only deletes single keys of Balsa's clients, as an unlock does. */
  private static boolean isRelease(Command command) {
    return command instanceof Command.Write write && isRelease(write.op());
  }

  private static boolean isRelease(Op op) {
    if (op instanceof Op.Txn txn) { // A downgraded lock has two keys.
      return txn.compares().isEmpty() && txn.then().stream().allMatch(Admission::isRelease);
    }
    return op instanceof Op.DeleteRange delete
        && delete.keys().isSingle()
        && delete.keys().key().startsWith(OWN_KEYS);
  }

  private Reply enqueue(Proposals.Pending pending, Proposals into) {
    if (into.isHopeless(pending, state.nowNanos())) {
      return Proposer.OVERLOADED;
    }
    into.add(pending);
    return null;
  }

  /** Returns the credentials to store in the log. They are empty unless the cluster has users. */
  public Credentials inLog(Credentials by) {
    return by.isUser() || state.auth().isEnabled() ? by : Credentials.NOBODY;
  }

  private Reply add(ClientRequest asked, Bytes payload, Cost cost, ConfChange change) {
    Reply refusal = overload(asked.caller().client(), payload.length());
    return refusal != null
        ? refusal
        : enqueue(pending(asked, payload, cost, change, null), proposals);
  }

  private static Proposals.Pending pending(
      ClientRequest asked, Bytes payload, Cost cost, ConfChange change, WriteKind kind) {
    return new Proposals.Pending(
        asked.caller(),
        payload,
        cost,
        change,
        kind,
        asked.trace(),
        asked.sinceNanos(),
        asked.deadlineNanos());
  }

  private Reply overload(Client client, long bytes) {
    return overload(client, bytes, proposals, state.options().pendingBytesMax);
  }

  /**
   * Refuses a proposal if its client would leave too little room for other clients.
   *
   * <p>The memory budget allows the proposals to exceed their limit by one request of the largest
   * size. A client must leave as many bytes free as it holds, up to half of that reserve. A bulk
   * load can therefore fill the queue, while the reserve remains for clients that hold little.
   */
  private Reply overload(Client client, long bytes, Proposals among, long bytesMax) {
    long reserveBytes = state.options().budget.largestRequestBytes();
    long heldBytes = among.bytesOf(client);
    long freeBytes = bytesMax + reserveBytes - among.bytes() - bytes;
    boolean leavesRoom = freeBytes >= Math.min(heldBytes + bytes, reserveBytes / 2);
    // A request of the largest size cannot leave room in a small budget, but must be served.
    boolean isFirstLarge = heldBytes <= bytes && among.bytes() < bytesMax;
    if (leavesRoom || isFirstLarge) {
      return checkCount(client, among);
    }
    return new Reply.Refused(
        Refusal.TOO_MANY_REQUESTS,
        Text.format("requests of %d bytes are waiting, which is the limit", among.bytes()));
  }

  /** A client may have as many proposals as there are free places, so some remain for others. */
  private Reply checkCount(Client client, Proposals among) {
    if (among.sizeOf(client) < state.options().pendingMax - among.size()) {
      return null;
    }
    return new Reply.Refused(
        Refusal.TOO_MANY_REQUESTS,
        Text.format(
            "%d requests are waiting, %d of this client, which may send no more for now",
            among.size(), among.sizeOf(client)));
  }

  public static Reply refused(Ops.Violation violation) {
    return new Reply.Refused(violation.refusal(), violation.detail());
  }
}
