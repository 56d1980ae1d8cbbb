package io.balsa.api.etcd.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/**
 * Serves calls of one unary method.
 *
 * <p>It may throw {@link StatusException}, at once or in its callbacks. That ends the call.
 */
public interface UnaryMethod {
  /** Serves a call, whose answer may come later. */
  void serve(UnaryCall call, byte[] message) throws InvalidProtocolBufferException;

  /** Serves calls whose request is a message of the generated classes. */
  interface Service<Q extends Message> {
    void serve(UnaryCall call, Q request);
  }

  /** A method whose requests are read with a generated class. */
  static <Q extends Message> UnaryMethod of(Parser<Q> parser, Service<Q> service) {
    return (call, message) -> service.serve(call, parser.parseFrom(message));
  }
}
