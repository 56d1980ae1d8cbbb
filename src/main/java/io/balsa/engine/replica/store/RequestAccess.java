package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;

/**
 * Decides who may send which request when auth is enabled, by the rules of etcd 3.6.
 *
 * <p>A request is checked here before it becomes a proposal, so members of an earlier version apply
 * the same log alike. Its keys are checked by {@link io.balsa.mvcc.auth.Access} when it is served
 * or applied.
 */
public final class RequestAccess {
  private RequestAccess() {}

  /** Why the caller may not ask this, or null. */
  public static Refusal check(Auth auth, Request request, Credentials by) {
    if (!auth.isEnabled() || isJudgedByItself(request)) {
      return null;
    }
    return isForUsers(request) ? auth.checkUser(by) : auth.checkAdmin(by);
  }

  /** A watch by its keys, before it opens; users and roles by the auth state itself. */
  private static boolean isJudgedByItself(Request request) {
    return request instanceof Request.WatchOpen
        || request instanceof Request.Auth
        || request instanceof Request.AuthLook;
  }

  /** What any user may ask. All else, a kind of request that is new included, is for root. */
  private static boolean isForUsers(Request request) {
    return request instanceof Request.Write
        || request instanceof Request.Read
        || (request instanceof Request.Change change && isOfLease(change.command()))
        || request instanceof Request.LeaseGet
        || request instanceof Request.LeaseList
        || request instanceof Request.WhoAmI
        || request instanceof Request.MemberList
        || request instanceof Request.Status
        || request instanceof Request.History;
  }

  private static boolean isOfLease(Command command) {
    return command instanceof Command.LeaseGrant
        || command instanceof Command.LeaseRevoke
        || command instanceof Command.LeaseKeepAlive;
  }
}
