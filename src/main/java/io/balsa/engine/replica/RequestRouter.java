package io.balsa.engine.replica;

import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;

/**
 * Dispatches each type of client request to the replica component that serves it. A request arrives
 * here after any wait that its {@code RequestPolicy} requires, such as the wait for a read index.
 *
 * <p>Each method returns the reply, or null if the component sends the reply itself.
 */
final class RequestRouter implements Request.Handler<ClientRequest, Reply> {
  private final ReplicaParts parts;

  RequestRouter(ReplicaParts parts) {
    this.parts = parts;
  }

  @Override
  public Reply onWrite(Request.Write request, ClientRequest call) {
    return parts.admission.write(call, request);
  }

  @Override
  public Reply onRead(Request.Read request, ClientRequest call) {
    return parts.reads.readKeys(call, request);
  }

  @Override
  public Reply onAnswerNext(Request.AnswerNext request, ClientRequest call) {
    parts.unanswered.next(call, request);
    return null;
  }

  @Override
  public Reply onAnswerClose(Request.AnswerClose request, ClientRequest call) {
    return parts.unanswered.close(call.caller().address(), request.answer());
  }

  @Override
  public Reply onChange(Request.Change request, ClientRequest call) {
    if (request.command() instanceof Command.LeaseKeepAlive renewal
        && !parts.state.machine().access().mayAlwaysRenew(call.by(), renewal.id())) {
      if (parts.reads.defer(call)) {
        return null;
      }
      if (!parts.state.machine().access().mayWriteKeys(call.by(), renewal.id())) {
        return new Reply.Refused(Refusal.PERMISSION_DENIED);
      }
    }
    return parts.admission.command(call, request.command());
  }

  @Override
  public Reply onLockWait(Request.LockWait request, ClientRequest call) {
    Refusal denied = parts.reader.check(request, call.by());
    if (denied != null) {
      return new Reply.Refused(denied);
    }
    parts.lockWaits.add(call, request);
    return null;
  }

  @Override
  public Reply onLeaseGet(Request.LeaseGet request, ClientRequest call) {
    if (!request.keys()) {
      Reply refusal = parts.reads.admit(call);
      return refusal != null ? refusal : parts.reader.lease(request);
    }
    return parts.reads.defer(call)
        ? null
        : parts.reads.readList(
            call,
            () -> parts.state.store().leaseKeyBytes(request.id()),
            () -> parts.reader.lease(request));
  }

  @Override
  public Reply onLeaseList(Request.LeaseList request, ClientRequest call) {
    if (parts.reader.readsLeaseKeys(request) && parts.reads.defer(call)) {
      return null;
    }
    return parts.reads.readList(
        call,
        () -> parts.state.store().leaseCount() * Reply.Leases.LEASE_BYTES,
        () -> parts.reader.leases(request, call.by()));
  }

  @Override
  public Reply onMemberList(Request.MemberList request, ClientRequest call) {
    Reply refusal = request.linearizable() ? parts.reads.admit(call) : null;
    return refusal != null ? refusal : parts.reader.members(0);
  }

  @Override
  public Reply onMemberAdd(Request.MemberAdd request, ClientRequest call) {
    return parts.admission.change(call, changePlanner -> changePlanner.add(request));
  }

  @Override
  public Reply onMemberDemote(Request.MemberDemote request, ClientRequest call) {
    return parts.admission.change(call, changePlanner -> changePlanner.demote(request));
  }

  @Override
  public Reply onMemberPromote(Request.MemberPromote request, ClientRequest call) {
    return parts.admission.change(call, changePlanner -> changePlanner.promote(request));
  }

  @Override
  public Reply onMemberRemove(Request.MemberRemove request, ClientRequest call) {
    return parts.admission.change(call, changePlanner -> changePlanner.remove(request));
  }

  @Override
  public Reply onMemberUpdate(Request.MemberUpdate request, ClientRequest call) {
    return parts.admission.change(call, changePlanner -> changePlanner.update(request));
  }

  @Override
  public Reply onTransferLeader(Request.TransferLeader request, ClientRequest call) {
    return parts.transfers.begin(call, request.member());
  }

  @Override
  public Reply onMachineCommand(Request.MachineCommand request, ClientRequest call) {
    return toMachines(call);
  }

  @Override
  public Reply onMachineQuery(Request.MachineQuery request, ClientRequest call) {
    return toMachines(call);
  }

  @Override
  public Reply onMachineRemove(Request.MachineRemove request, ClientRequest call) {
    return toMachines(call);
  }

  @Override
  public Reply onMachineUnpark(Request.MachineUnpark request, ClientRequest call) {
    return toMachines(call);
  }

  @Override
  public Reply onMachineList(Request.MachineList request, ClientRequest call) {
    return toMachines(call);
  }

  @Override
  public Reply onAuth(Request.Auth request, ClientRequest call) {
    return parts.admission.auth(call, request);
  }

  @Override
  public Reply onAuthLook(Request.AuthLook request, ClientRequest call) {
    return parts.reads.readList(
        call,
        () -> parts.state.auth().answerBytes(request.query()),
        () -> parts.reader.auth(request, call.by()));
  }

  @Override
  public Reply onWhoAmI(Request.WhoAmI request, ClientRequest call) {
    Reply refusal = parts.reads.admit(call);
    return refusal != null ? refusal : parts.reader.identity(call.by());
  }

  @Override
  public Reply onRootCheck(Request.RootCheck request, ClientRequest call) {
    return new Reply.Permitted();
  }

  @Override
  public Reply onStatus(Request.Status request, ClientRequest call) {
    return new Reply.Status(parts.memberStatus());
  }

  @Override
  public Reply onHistory(Request.History request, ClientRequest call) {
    return parts.history.report(parts.state.nowNanos());
  }

  @Override
  public Reply onHash(Request.Hash request, ClientRequest call) {
    parts.hashes.begin(call.caller(), parts.state.store(), request.revision());
    return null;
  }

  @Override
  public Reply onBackupOpen(Request.BackupOpen request, ClientRequest call) {
    return parts.reads.openBackup(call, request.withHistory());
  }

  @Override
  public Reply onBackupNext(Request.BackupNext request, ClientRequest call) {
    parts.unanswered.add(call, parts.backups.next(call.caller().address(), request.backup()));
    return null;
  }

  @Override
  public Reply onBackupClose(Request.BackupClose request, ClientRequest call) {
    return parts.backups.close(call.caller().address(), request.backup());
  }

  @Override
  public Reply onWatchOpen(Request.WatchOpen request, ClientRequest call) {
    parts.watches.open(call, request);
    return null;
  }

  @Override
  public Reply onWatchCredit(Request.WatchCredit request, ClientRequest call) {
    throw notRouted(request);
  }

  @Override
  public Reply onWatchProgress(Request.WatchProgress request, ClientRequest call) {
    throw notRouted(request);
  }

  @Override
  public Reply onWatchClose(Request.WatchClose request, ClientRequest call) {
    throw notRouted(request);
  }

  private Reply toMachines(ClientRequest call) {
    parts.machines.take(call);
    return null;
  }

  /**
   * Returns the error for a request about an open watch. Such a request has no reply, so {@link
   * RequestHandler} serves it on arrival and never routes it.
   */
  private static InvariantException notRouted(Request request) {
    return new InvariantException("a request about an open watch was routed: " + request);
  }
}
