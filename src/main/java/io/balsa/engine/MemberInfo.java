package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The name and addresses of a member, as the log has them.
 *
 * @param clientUrls empty until the member has published them, or {@link #NO_CLIENT_PORT}
 */
public record MemberInfo(long id, String name, List<String> peerUrls, List<String> clientUrls) {
  /** The most peer URLs that a member may tell others. */
  public static final int PEER_URLS_MAX = 16;

  /**
   * What a member without a client port publishes. Every release takes an empty list for a member
   * that has never run, and would let an empty data directory take its ID. It is no host name, so
   * nobody dials it.
   */
  public static final List<String> NO_CLIENT_PORT = List.of("(none)");

  public MemberInfo {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Whether a process has run as this member: it publishes its client URLs at its first start. */
  public boolean hasStarted() {
    return !clientUrls.isEmpty();
  }

  public void encode(ByteWriter writer) {
    writer.fixed64(id).text(name);
    encodeTexts(writer, peerUrls);
    encodeTexts(writer, clientUrls);
  }

  public static MemberInfo decode(ByteReader reader) throws MalformedException {
    return new MemberInfo(
        reader.fixed64(), reader.text(), decodeTexts(reader), decodeTexts(reader));
  }

  private static void encodeTexts(ByteWriter writer, List<String> texts) {
    writer.varint(texts.size());
    texts.forEach(writer::text);
  }

  private static List<String> decodeTexts(ByteReader reader) throws MalformedException {
    int count = reader.count(1);
    List<String> texts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      texts.add(reader.text());
    }
    return texts;
  }
}
