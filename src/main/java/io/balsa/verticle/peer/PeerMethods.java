package io.balsa.verticle.peer;

import com.google.protobuf.Message;
import io.balsa.wire.proto.DescribeRequest;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.EnrollRequest;
import io.balsa.wire.proto.EnrollResponse;
import io.balsa.wire.proto.EnterRequest;
import io.balsa.wire.proto.EnterResponse;
import io.balsa.wire.proto.StatusRequest;
import io.balsa.wire.proto.StatusResponse;
import io.balsa.wire.proto.ValuesRequest;
import io.balsa.wire.proto.ValuesResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;

/** The unary methods of the peer service, for the server. */
final class PeerMethods {
  private static final ServiceName SERVICE = ServiceName.create("balsa.peer.v1", "Peer");

  static final ServiceMethod<DescribeRequest, DescribeResponse> DESCRIBE =
      method("Describe", DescribeRequest.getDefaultInstance());
  static final ServiceMethod<EnterRequest, EnterResponse> ENTER =
      method("Enter", EnterRequest.getDefaultInstance());
  static final ServiceMethod<EnrollRequest, EnrollResponse> ENROLL =
      method("Enroll", EnrollRequest.getDefaultInstance());
  static final ServiceMethod<StatusRequest, StatusResponse> STATUS =
      method("Status", StatusRequest.getDefaultInstance());

  static final ServiceMethod<ValuesRequest, ValuesResponse> VALUES =
      method("Values", ValuesRequest.getDefaultInstance());

  private PeerMethods() {}

  private static <Q extends Message, A extends Message> ServiceMethod<Q, A> method(
      String name, Q request) {
    return ServiceMethod.server(
        SERVICE,
        name,
        GrpcMessageEncoder.encoder(),
        GrpcMessageDecoder.decoder(request.newBuilderForType()));
  }
}
