package io.balsa.engine.replica;

import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;

/**
 * Hands each type of request to the part that serves it, after the wait that its {@code
 * RequestPolicy} demands. A method returns the reply, or null if the part answers.
 */
final class Routes implements Request.Handler<ClientRequest, Reply> {
  private final ReplicaParts parts;

  Routes(ReplicaParts parts) {
    this.parts = parts;
  }

  @Override
  public Reply onWrite(Request.Write request, ClientRequest asked) {
    return parts.admission.write(asked, request);
  }

  @Override
  public Reply onRead(Request.Read request, ClientRequest asked) {
    return parts.reads.readKeys(asked, request);
  }

  @Override
  public Reply onAnswerNext(Request.AnswerNext request, ClientRequest asked) {
    parts.unanswered.next(asked, request);
    return null;
  }

  @Override
  public Reply onAnswerClose(Request.AnswerClose request, ClientRequest asked) {
    return parts.unanswered.close(asked.caller().address(), request.answer());
  }

  @Override
  public Reply onChange(Request.Change request, ClientRequest asked) {
    return parts.admission.command(asked, request.command());
  }

  @Override
  public Reply onLockWait(Request.LockWait request, ClientRequest asked) {
    Refusal denied = parts.reader.check(request, asked.by());
    if (denied != null) {
      return new Reply.Refused(denied);
    }
    parts.lockWaits.add(asked, request);
    return null;
  }

  @Override
  public Reply onLeaseGet(Request.LeaseGet request, ClientRequest asked) {
    if (!request.keys()) {
      Reply refusal = parts.reads.admit(asked);
      return refusal != null ? refusal : parts.reader.lease(request);
    }
    return parts.reads.defer(asked)
        ? null
        : parts.reads.readList(
            asked,
            () -> parts.state.store().leaseKeyBytes(request.id()),
            () -> parts.reader.lease(request));
  }

  @Override
  public Reply onLeaseList(Request.LeaseList request, ClientRequest asked) {
    return parts.reads.readList(
        asked,
        () -> parts.state.store().leaseCount() * Reply.Leases.LEASE_BYTES,
        () -> parts.reader.leases(request.byEnd()));
  }

  @Override
  public Reply onMemberList(Request.MemberList request, ClientRequest asked) {
    Reply refusal = request.linearizable() ? parts.reads.admit(asked) : null;
    return refusal != null ? refusal : parts.reader.members(0);
  }

  @Override
  public Reply onMemberAdd(Request.MemberAdd request, ClientRequest asked) {
    return parts.admission.change(asked, changes -> changes.add(request));
  }

  @Override
  public Reply onMemberDemote(Request.MemberDemote request, ClientRequest asked) {
    return parts.admission.change(asked, changes -> changes.demote(request));
  }

  @Override
  public Reply onMemberPromote(Request.MemberPromote request, ClientRequest asked) {
    return parts.admission.change(asked, changes -> changes.promote(request));
  }

  @Override
  public Reply onMemberRemove(Request.MemberRemove request, ClientRequest asked) {
    return parts.admission.change(asked, changes -> changes.remove(request));
  }

  @Override
  public Reply onMemberUpdate(Request.MemberUpdate request, ClientRequest asked) {
    return parts.admission.change(asked, changes -> changes.update(request));
  }

  @Override
  public Reply onTransferLeader(Request.TransferLeader request, ClientRequest asked) {
    return parts.transfers.begin(asked, request.member());
  }

  @Override
  public Reply onMachineCommand(Request.MachineCommand request, ClientRequest asked) {
    return toMachines(asked);
  }

  @Override
  public Reply onMachineQuery(Request.MachineQuery request, ClientRequest asked) {
    return toMachines(asked);
  }

  @Override
  public Reply onMachineRemove(Request.MachineRemove request, ClientRequest asked) {
    return toMachines(asked);
  }

  @Override
  public Reply onMachineUnpark(Request.MachineUnpark request, ClientRequest asked) {
    return toMachines(asked);
  }

  @Override
  public Reply onMachineList(Request.MachineList request, ClientRequest asked) {
    return toMachines(asked);
  }

  @Override
  public Reply onAuth(Request.Auth request, ClientRequest asked) {
    return parts.admission.auth(asked, request);
  }

  @Override
  public Reply onAuthLook(Request.AuthLook request, ClientRequest asked) {
    return parts.reads.readList(
        asked,
        () -> parts.state.auth().answerBytes(request.query()),
        () -> parts.reader.auth(request, asked.by()));
  }

  @Override
  public Reply onWhoAmI(Request.WhoAmI request, ClientRequest asked) {
    Reply refusal = parts.reads.admit(asked);
    return refusal != null ? refusal : parts.reader.identity(asked.by());
  }

  @Override
  public Reply onRootCheck(Request.RootCheck request, ClientRequest asked) {
    return new Reply.Permitted();
  }

  @Override
  public Reply onStatus(Request.Status request, ClientRequest asked) {
    return new Reply.Status(parts.memberStatus());
  }

  @Override
  public Reply onHistory(Request.History request, ClientRequest asked) {
    return parts.history.report(parts.state.nowNanos());
  }

  @Override
  public Reply onHash(Request.Hash request, ClientRequest asked) {
    parts.hashes.begin(asked.caller(), parts.state.store(), request.revision());
    return null;
  }

  @Override
  public Reply onBackupOpen(Request.BackupOpen request, ClientRequest asked) {
    return parts.reads.openBackup(asked);
  }

  @Override
  public Reply onBackupNext(Request.BackupNext request, ClientRequest asked) {
    parts.unanswered.add(asked, parts.backups.next(asked.caller().address(), request.backup()));
    return null;
  }

  @Override
  public Reply onBackupClose(Request.BackupClose request, ClientRequest asked) {
    return parts.backups.close(asked.caller().address(), request.backup());
  }

  @Override
  public Reply onWatchOpen(Request.WatchOpen request, ClientRequest asked) {
    parts.watches.open(asked, request);
    return null;
  }

  @Override
  public Reply onWatchCredit(Request.WatchCredit request, ClientRequest asked) {
    throw notRouted(request);
  }

  @Override
  public Reply onWatchProgress(Request.WatchProgress request, ClientRequest asked) {
    throw notRouted(request);
  }

  @Override
  public Reply onWatchClose(Request.WatchClose request, ClientRequest asked) {
    throw notRouted(request);
  }

  private Reply toMachines(ClientRequest asked) {
    parts.machines.take(asked);
    return null;
  }

  /** A request about an open watch has no reply, so {@link RequestHandler} serves it on arrival. */
  private static InvariantException notRouted(Request request) {
    return new InvariantException("a request about an open watch was routed: " + request);
  }
}
