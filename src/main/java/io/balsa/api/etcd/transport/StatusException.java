package io.balsa.api.etcd.transport;

import io.balsa.protocol.GrpcCode;

/** Ends a call with a status other than OK. The message is the text that the client gets. */
public final class StatusException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final GrpcCode code;

  public StatusException(GrpcCode code, String text) {
    super(text, null, false, false); // Expected, so without a stack trace.
    this.code = code;
  }

  GrpcCode code() {
    return code;
  }

  /** The form in which gRPC for Go prints errors, which etcd puts into some texts for clients. */
  public String asGoSaysIt() {
    return "rpc error: code = " + code.goName() + " desc = " + getMessage();
  }
}
