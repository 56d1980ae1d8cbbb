package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import java.util.Map;

/**
 * How each kind of request is served, and who may send it when auth is enabled, by the rules of
 * etcd 3.6.
 *
 * <p>A request is checked before it becomes a proposal, so members of an earlier version apply the
 * same log alike. Its keys are checked by {@link io.balsa.mvcc.auth.Access} when it is served or
 * applied.
 *
 * @param isDiagnostic whether a member that has diverged still answers it, so that operators see
 *     what is wrong
 */
public record RequestPolicy(Path path, Sender sender, boolean isDiagnostic) {
  /** What a request waits for. */
  public enum Path {
    /** Nothing: it is about this member. */
    LOCAL,
    /** A read index, unless it is a serializable read of keys. */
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
  private static final RequestPolicy OTHER = of(Path.WRITE, Sender.ROOT);

  // By the class of the request, or of its command.
  private static final Map<Class<?>, RequestPolicy> TABLE =
      Map.ofEntries(
          Map.entry(Request.Write.class, USER_WRITE),
          Map.entry(Command.LeaseGrant.class, USER_WRITE),
          Map.entry(Command.LeaseRevoke.class, USER_WRITE),
          Map.entry(Command.LeaseKeepAlive.class, USER_WRITE),
          Map.entry(Request.MachineCommand.class, USER_WRITE),
          Map.entry(Request.MachineQuery.class, USER_READ),
          Map.entry(Request.MachineList.class, USER_READ),
          Map.entry(Request.MachineRemove.class, ROOT_WRITE),
          Map.entry(Request.MachineUnpark.class, ROOT_WRITE),
          Map.entry(Request.Read.class, USER_READ),
          Map.entry(Request.LockWait.class, USER_READ),
          Map.entry(Request.LeaseGet.class, USER_READ),
          Map.entry(Request.LeaseList.class, USER_READ),
          Map.entry(Request.WhoAmI.class, USER_READ),
          Map.entry(Request.WatchOpen.class, of(Path.READ, Sender.ANYONE)),
          Map.entry(Request.AuthLook.class, of(Path.READ, Sender.ANYONE)),
          Map.entry(Request.Auth.class, of(Path.WRITE, Sender.ANYONE)),
          Map.entry(Command.Compact.class, ROOT_WRITE),
          Map.entry(Request.MemberAdd.class, ROOT_WRITE),
          Map.entry(Request.MemberPromote.class, MEMBER_WRITE),
          Map.entry(Request.MemberRemove.class, MEMBER_WRITE),
          Map.entry(Request.MemberUpdate.class, MEMBER_WRITE),
          Map.entry(Request.TransferLeader.class, MEMBER_WRITE),
          Map.entry(Request.MemberList.class, new RequestPolicy(Path.READ, Sender.USER, true)),
          Map.entry(Request.Status.class, USER_DIAGNOSIS),
          Map.entry(Request.History.class, USER_DIAGNOSIS),
          Map.entry(Request.Hash.class, ROOT_DIAGNOSIS),
          Map.entry(Request.RootCheck.class, ROOT_DIAGNOSIS),
          Map.entry(Request.BackupOpen.class, LOCAL),
          Map.entry(Request.BackupNext.class, LOCAL),
          Map.entry(Request.BackupClose.class, LOCAL),
          Map.entry(Request.AnswerNext.class, LOCAL),
          Map.entry(Request.AnswerClose.class, LOCAL));

  private static RequestPolicy of(Path path, Sender sender) {
    return new RequestPolicy(path, sender, false);
  }

  /** The policy of a request. What the table does not name is a write for root. */
  public static RequestPolicy of(Request request) {
    if (request instanceof Request.MemberList list && !list.linearizable()) {
      return USER_DIAGNOSIS;
    }
    Object kind = request instanceof Request.Change change ? change.command() : request;
    return TABLE.getOrDefault(kind.getClass(), OTHER);
  }

  /** Why the caller may not send such a request, or null. */
  public Refusal check(Auth auth, Credentials by) {
    if (!auth.isEnabled() || sender == Sender.ANYONE) {
      return null;
    }
    return sender == Sender.USER ? auth.checkUser(by) : auth.checkAdmin(by);
  }
}
