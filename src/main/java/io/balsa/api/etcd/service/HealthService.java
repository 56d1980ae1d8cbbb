package io.balsa.api.etcd.service;

import io.balsa.api.etcd.proto.health.HealthCheckRequest;
import io.balsa.api.etcd.proto.health.HealthCheckResponse;
import io.balsa.api.etcd.proto.health.HealthCheckResponse.ServingStatus;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.protocol.GrpcCode;
import java.util.List;
import java.util.Map;

/**
 * The service {@code grpc.health.v1.Health}: whether this member should get traffic ({@code ""} and
 * {@code readiness}), and whether it needs a restart ({@code liveness}).
 */
public final class HealthService {
  static final String NAME = "/grpc.health.v1.Health/";

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "Check", UnaryMethod.of(HealthCheckRequest.parser(), HealthService::check));
  }

  private static void check(UnaryCall call, HealthCheckRequest request) {
    call.askOpen(
        new Request.Status(),
        reply -> {
          Reply.Status member = Errors.expect(Reply.Status.class, reply);
          ServingStatus status = status(request.getService(), member.status());
          if (status == ServingStatus.SERVICE_UNKNOWN) {
            throw new StatusException(GrpcCode.NOT_FOUND, "unknown service");
          }
          call.reply(HealthCheckResponse.newBuilder().setStatus(status).build());
        });
  }

  static ServingStatus status(String service, Reply.MemberStatus member) {
    return switch (service) {
      case "", "readiness" -> serving(member.ready());
      case "liveness" -> serving(member.live());
      default -> ServingStatus.SERVICE_UNKNOWN;
    };
  }

  private static ServingStatus serving(List<String> wrong) {
    return wrong.isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }
}
