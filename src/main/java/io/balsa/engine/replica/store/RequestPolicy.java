package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;

/**
 * How each kind of request is served, and who may send it when auth is enabled, by the rules of
 * etcd 3.6.
 *
 * <p>A request is checked before it becomes a proposal, so members of an earlier version apply the
 * same log alike. Its keys are checked by {@link io.balsa.mvcc.auth.Access} when it is served or
 * applied. The keys of a lease are checked before its renewal is proposed, because earlier versions
 * apply every renewal.
 *
 * @param isDiagnostic whether a member that has diverged still answers it, so that operators see
 *     what is wrong
 */
public record RequestPolicy(Path path, Sender sender, boolean isDiagnostic) {
  /** What a request waits for. */
  public enum Path {
    /** Nothing: it is about this member. */
    LOCAL,
    /** Nothing: it reads this member's keys, which may be behind. */
    OWN_READ,
    /** A read index; a watch only if this member may be behind. */
    READ,
    /** Its entry in the log. */
    WRITE,
    /**
     * As {@link #WRITE}, but a read index first if auth is enabled: root's permission is not
     * checked again on apply.
     */
    ROOT_WRITE,
    /** A read index and then its entry, because it may name a member that was just added. */
    MEMBER_WRITE
  }

  /** Who may send a request. */
  enum Sender {
    /** Anybody: a watch is checked by its keys, users and roles by the auth state. */
    ANYONE,
    USER,
    ROOT
  }

  private static final RequestPolicy USER_WRITE = of(Path.WRITE, Sender.USER);
  private static final RequestPolicy USER_READ = of(Path.READ, Sender.USER);
  private static final RequestPolicy ROOT_WRITE = of(Path.ROOT_WRITE, Sender.ROOT);
  private static final RequestPolicy MEMBER_WRITE = of(Path.MEMBER_WRITE, Sender.ROOT);
  private static final RequestPolicy LOCAL = of(Path.LOCAL, Sender.ROOT);
  private static final RequestPolicy USER_DIAGNOSIS =
      new RequestPolicy(Path.LOCAL, Sender.USER, true);
  private static final RequestPolicy ROOT_DIAGNOSIS =
      new RequestPolicy(Path.LOCAL, Sender.ROOT, true);
  private static final RequestPolicy USER_READ_DIAGNOSIS =
      new RequestPolicy(Path.READ, Sender.USER, true);
  private static final RequestPolicy USER_OWN_READ = of(Path.OWN_READ, Sender.USER);
  private static final RequestPolicy ANYONE_LOCAL = of(Path.LOCAL, Sender.ANYONE);
  private static final RequestPolicy ANYONE_READ = of(Path.READ, Sender.ANYONE);
  private static final RequestPolicy ANYONE_WRITE = of(Path.WRITE, Sender.ANYONE);
  // A change may carry any command, also one that is meant for the leader: only root may send it.
  private static final RequestPolicy OTHER_COMMAND = of(Path.WRITE, Sender.ROOT);

  private static final Table TABLE = new Table();

  private static RequestPolicy of(Path path, Sender sender) {
    return new RequestPolicy(path, sender, false);
  }

  /** The policy of a request. */
  public static RequestPolicy of(Request request) {
    return request.deliverTo(TABLE, null);
  }

  /** Why the caller may not send such a request, or null. */
  public Refusal check(Auth auth, Credentials by) {
    if (!auth.isEnabled() || sender == Sender.ANYONE) {
      return null;
    }
    return sender == Sender.USER ? auth.checkUser(by) : auth.checkAdmin(by);
  }

  private static final class Table implements Request.Handler<Void, RequestPolicy> {
    @Override
    public RequestPolicy onWrite(Request.Write request, Void none) {
      return USER_WRITE;
    }

    @Override
    public RequestPolicy onRead(Request.Read request, Void none) {
      return request.serializable() ? USER_OWN_READ : USER_READ;
    }

    @Override
    public RequestPolicy onAnswerNext(Request.AnswerNext request, Void none) {
      return LOCAL;
    }

    @Override
    public RequestPolicy onAnswerClose(Request.AnswerClose request, Void none) {
      return LOCAL;
    }

    @Override
    public RequestPolicy onChange(Request.Change request, Void none) {
      Command command = request.command();
      if (command instanceof Command.LeaseGrant
          || command instanceof Command.LeaseRevoke
          || command instanceof Command.LeaseKeepAlive) {
        return USER_WRITE;
      }
      return command instanceof Command.Compact || command instanceof Command.RaiseRevision
          ? ROOT_WRITE
          : OTHER_COMMAND;
    }

    @Override
    public RequestPolicy onLockWait(Request.LockWait request, Void none) {
      return USER_OWN_READ;
    }

    @Override
    public RequestPolicy onLeaseGet(Request.LeaseGet request, Void none) {
      return USER_READ;
    }

    @Override
    public RequestPolicy onLeaseList(Request.LeaseList request, Void none) {
      return USER_READ;
    }

    @Override
    public RequestPolicy onMemberList(Request.MemberList request, Void none) {
      return request.linearizable() ? USER_READ_DIAGNOSIS : USER_DIAGNOSIS;
    }

    @Override
    public RequestPolicy onMemberAdd(Request.MemberAdd request, Void none) {
      return ROOT_WRITE;
    }

    @Override
    public RequestPolicy onMemberDemote(Request.MemberDemote request, Void none) {
      return MEMBER_WRITE;
    }

    @Override
    public RequestPolicy onMemberPromote(Request.MemberPromote request, Void none) {
      return MEMBER_WRITE;
    }

    @Override
    public RequestPolicy onMemberRemove(Request.MemberRemove request, Void none) {
      return MEMBER_WRITE;
    }

    @Override
    public RequestPolicy onMemberUpdate(Request.MemberUpdate request, Void none) {
      return MEMBER_WRITE;
    }

    @Override
    public RequestPolicy onTransferLeader(Request.TransferLeader request, Void none) {
      return MEMBER_WRITE;
    }

    @Override
    public RequestPolicy onMachineCommand(Request.MachineCommand request, Void none) {
      return USER_WRITE;
    }

    @Override
    public RequestPolicy onMachineQuery(Request.MachineQuery request, Void none) {
      return USER_READ;
    }

    @Override
    public RequestPolicy onMachineRemove(Request.MachineRemove request, Void none) {
      return ROOT_WRITE;
    }

    @Override
    public RequestPolicy onMachineUnpark(Request.MachineUnpark request, Void none) {
      return ROOT_WRITE;
    }

    @Override
    public RequestPolicy onMachineList(Request.MachineList request, Void none) {
      return USER_READ;
    }

    @Override
    public RequestPolicy onAuth(Request.Auth request, Void none) {
      return ANYONE_WRITE;
    }

    @Override
    public RequestPolicy onAuthLook(Request.AuthLook request, Void none) {
      return ANYONE_READ;
    }

    @Override
    public RequestPolicy onWhoAmI(Request.WhoAmI request, Void none) {
      return USER_READ;
    }

    @Override
    public RequestPolicy onRootCheck(Request.RootCheck request, Void none) {
      return ROOT_DIAGNOSIS;
    }

    @Override
    public RequestPolicy onStatus(Request.Status request, Void none) {
      return USER_DIAGNOSIS;
    }

    @Override
    public RequestPolicy onHistory(Request.History request, Void none) {
      return USER_DIAGNOSIS;
    }

    @Override
    public RequestPolicy onHash(Request.Hash request, Void none) {
      return ROOT_DIAGNOSIS;
    }

    @Override
    public RequestPolicy onBackupOpen(Request.BackupOpen request, Void none) {
      return LOCAL;
    }

    @Override
    public RequestPolicy onBackupNext(Request.BackupNext request, Void none) {
      return LOCAL;
    }

    @Override
    public RequestPolicy onBackupClose(Request.BackupClose request, Void none) {
      return LOCAL;
    }

    @Override
    public RequestPolicy onWatchOpen(Request.WatchOpen request, Void none) {
      return ANYONE_READ;
    }

    @Override
    public RequestPolicy onWatchCredit(Request.WatchCredit request, Void none) {
      return ANYONE_LOCAL;
    }

    @Override
    public RequestPolicy onWatchProgress(Request.WatchProgress request, Void none) {
      return ANYONE_LOCAL;
    }

    @Override
    public RequestPolicy onWatchClose(Request.WatchClose request, Void none) {
      return ANYONE_LOCAL;
    }
  }
}
