package io.balsa.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

/** Provides test data that imitates a later release's additions to the peer protocol. */
public final class LaterRelease {
  /** Field 99: a new kind, or a new field beside a known kind. Its content is not protobuf. */
  public static final UnknownFieldSet FIELD =
      UnknownFieldSet.newBuilder()
          .addField(
              99,
              UnknownFieldSet.Field.newBuilder()
                  .addLengthDelimited(ByteString.copyFrom(new byte[] {0, -1, -1}))
                  .build())
          .build();

  private LaterRelease() {}
}
