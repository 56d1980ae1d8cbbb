package io.balsa.raft;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Message;

/**
 * A founding member of a cluster, for {@link RawNode#bootstrap}.
 *
 * @param member its id
 * @param context application data, such as its address, for the context of the configuration change
 *     that adds it; may be empty
 */
public record Peer(long member, Bytes context) {
  @Override
  public String toString() {
    return Message.name(member) + ", context of " + context.length() + " bytes";
  }
}
