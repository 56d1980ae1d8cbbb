package io.balsa.api.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.port.CallAdmission;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A call of {@code Lease.LeaseKeepAlive}. It renews many leases at once, so that they share a
 * commit, and answers in the order of the requests.
 *
 * <p>The call can always have one renewal open. Further renewals use spare memory and free places
 * in the replica's queue, so a busy member slows the stream down and does not end it.
 *
 * <p>As in etcd, a renewal without permission ends the call. The other open renewals are answered
 * first, so that the client does not give up their leases.
 */
public final class KeepAlives implements StreamMethod.Session {
  public static final String METHOD = "/etcdserverpb.Lease/LeaseKeepAlive";

  private static final int ANSWER_BYTES = 80;
  private static final int OPEN_MAX = 1_024;
  private static final long RENEWAL_BYTES = 512; // With its request, callbacks and reply.

  /** A request that has not been answered yet. */
  private static final class Renewal {
    private final long lease;
    private Reply reply; // Null until the replica has decided.

    Renewal(long lease) {
      this.lease = lease;
    }
  }

  private final StreamCall call;
  private final CallAdmission admission;
  private final Deque<Renewal> open = new ArrayDeque<>(1); // In the order of the requests.
  private final Deque<Renewal> unsent = new ArrayDeque<>(1); // Open, but not at the replica.
  private int inFlight;
  private int inFlightMax = OPEN_MAX; // Lower while the replica's queue is nearly full.
  private long heldBytes; // For the open renewals after the first, and for the next renewal.
  private Reply.Refused denial; // Null unless the call ends after its open renewals.
  private boolean isClientDone;

  public KeepAlives(StreamCall call) {
    this.call = call;
    this.admission = call.loop().admission();
  }

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    Renewal renewal = new Renewal(LeaseKeepAliveRequest.parseFrom(message).getID());
    open.add(renewal);
    unsent.add(renewal);
    heldBytes += admission.holdSpare(open.size() * RENEWAL_BYTES - heldBytes);
    askReplica();
  }

  @Override
  public boolean isBusy() {
    return denial != null || open.size() >= OPEN_MAX || open.size() * RENEWAL_BYTES > heldBytes;
  }

  private void askReplica() {
    while (inFlight < inFlightMax && !unsent.isEmpty()) {
      Renewal renewal = unsent.remove();
      inFlight++;
      call.ask(
          new Request.Change(new Command.LeaseKeepAlive(renewal.lease)),
          reply -> replied(renewal, reply));
    }
  }

  private void replied(Renewal renewal, Reply reply) {
    inFlight--;
    if (Errors.is(reply, Refusal.TOO_MANY_REQUESTS) && inFlight > 0) {
      inFlightMax = inFlight;
      unsent.add(renewal);
      return;
    }
    if (reply instanceof Reply.Refused refused) {
      refused(refused);
    }
    renewal.reply = reply;
    inFlightMax = Math.min(OPEN_MAX, inFlightMax + 1);
    askReplica();
    call.wake();
  }

  /**
   * Ends the call at once if a refusal is not about one lease, so that the client can fail over.
   */
  private void refused(Reply.Refused refused) {
    Refusal refusal = refused.refusal();
    if (refusal == Refusal.PERMISSION_DENIED) {
      denial = refused;
    } else if (refusal != Refusal.LEASE_NOT_FOUND) {
      sendAnswers();
      throw refusal == Refusal.NO_LEADER || refusal == Refusal.TIMEOUT
          ? Errors.noLeader()
          : Errors.of(refused);
    }
  }

  @Override
  public void write() {
    sendAnswers();
    if (open.isEmpty() && denial != null) {
      throw Errors.of(denial);
    }
    if (open.isEmpty() && isClientDone) {
      call.finish();
    }
  }

  private void sendAnswers() {
    while (!open.isEmpty() && open.element().reply != null && call.hasRoom()) {
      Renewal renewal = open.remove();
      if (!Errors.is(renewal.reply, Refusal.PERMISSION_DENIED)) {
        // A TTL of 0 means an unknown lease.
        long ttlSeconds =
            renewal.reply instanceof Reply.Lease alive ? alive.lease().ttlSeconds() : 0;
        ProtoWriter answer = new ProtoWriter(ANSWER_BYTES);
        call.send(call.withHeader(answer.number(3, ttlSeconds).number(2, renewal.lease)));
      }
    }
    releaseAbove(open.size() * RENEWAL_BYTES);
  }

  private void releaseAbove(long bytes) {
    if (heldBytes > bytes) {
      admission.releaseSlow(heldBytes - bytes);
      heldBytes = bytes;
    }
  }

  @Override
  public void clientDone() {
    isClientDone = true;
    call.wake();
  }

  @Override
  public void serverStops() {
    sendAnswers();
  }

  @Override
  public void closed() {
    releaseAbove(0);
  }
}
