package io.balsa.verticle.peer;

import io.balsa.engine.membership.probe.PeerAnswer;

/** No member answered at a peer URL. */
public final class DescribeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final PeerAnswer.Cause kind;

  DescribeException(PeerAnswer.Cause kind, String text) {
    super(text);
    this.kind = kind;
  }

  /** Why there was no answer. */
  public PeerAnswer.Cause kind() {
    return kind;
  }
}
