package io.balsa.api.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.health.HealthCheckRequest;
import io.balsa.api.etcd.proto.health.HealthCheckResponse.ServingStatus;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;

/** A call of {@code Health.Watch}: sends the status at once and after each change. */
public final class HealthWatch implements StreamMethod.Session {
  public static final String METHOD = HealthService.NAME + "Watch";

  private static final int ANSWER_BYTES = 16;
  private static final long CHECK_MILLIS = 1_000;

  private final StreamCall call;
  private String service; // Null until the client has sent it.
  private ServingStatus sent;
  private long timer = -1;

  public HealthWatch(StreamCall call) {
    this.call = call;
  }

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    if (service == null) {
      call.holdCopies(2L * message.length);
      service = HealthCheckRequest.parseFrom(message).getService();
      check();
      timer = call.loop().vertx().setPeriodic(CHECK_MILLIS, id -> call.run(this::check));
    }
  }

  private void check() {
    if (call.hasRoom()) {
      call.askOpen(new Request.Status(), this::send);
    }
  }

  private void send(Reply reply) {
    ServingStatus status =
        reply instanceof Reply.Status of
            ? HealthService.status(service, of.status())
            : ServingStatus.NOT_SERVING;
    if (status != sent) {
      sent = status;
      call.send(new ProtoWriter(ANSWER_BYTES).number(1, status.getNumber()));
    }
  }

  @Override
  public void clientDone() throws InvalidProtocolBufferException {
    if (service == null) {
      take(call.missingMessage());
    }
  }

  @Override
  public void closed() {
    call.loop().vertx().cancelTimer(timer);
  }
}
