package io.balsa.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.engine.membership.identity.DirectoryHistory;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import io.balsa.wire.proto.Hello;
import io.balsa.wire.proto.Origin;
import io.balsa.wire.proto.ProposalTrace;
import io.balsa.wire.proto.Refusal;
import io.balsa.wire.proto.SnapshotProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Encodes and decodes frames. */
public final class Wire {
  /** The protocol version. The handshake refuses any other. */
  public static final int VERSION = 1;

  private static final int TEXT_CHARS_MAX = 4096;
  private static final int MESSAGE_OVERHEAD_BYTES = 96;

  private Wire() {}

  /**
   * An upper bound of the encoded size of {@code message}, for the limits of queues and batches. A
   * message with entries takes at most 96 bytes and the sum of their {@link Entry#encodedBytes};
   * after 2^28 terms or 2^42 entries a few bytes more for each.
   */
  public static long sizeBytes(Message message) {
    if (message instanceof Message.ProposeRefused refused) {
      return MESSAGE_OVERHEAD_BYTES
          + (long) Long.BYTES * refused.proposals().size()
          + 3L * (refused.code().length() + refused.detail().length());
    }
    List<Entry> entries = entries(message);
    long size = MESSAGE_OVERHEAD_BYTES;
    for (int i = 0; i < entries.size(); i++) {
      size += sizeBytes(entries.get(i));
    }
    return size;
  }

  private static long sharedBytes(Message message) {
    List<Entry> entries = entries(message);
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += ProtoWriter.sharedBytes(entries.get(i).data());
    }
    return bytes;
  }

  private static List<Entry> entries(Message message) {
    if (message instanceof Message.AppendRequest append) {
      return append.entries();
    }
    return message instanceof Message.Propose propose ? propose.entries() : List.of();
  }

  private static long sizeBytes(Entry entry) {
    long size = 0;
    if (entry.term() != 0) {
      size += 1 + ByteWriter.varintBytes(entry.term());
    }
    if (entry.index() != 0) {
      size += 1 + ByteWriter.varintBytes(entry.index());
    }
    if (entry.type() != EntryType.NORMAL) {
      size += 2;
    }
    int length = entry.data().length();
    if (length != 0) {
      size += 1 + ByteWriter.varintBytes(length) + (long) length;
    }
    return 1 + ByteWriter.varintBytes(size) + size;
  }

  /**
   * Encodes a frame into a new array.
   *
   * @throws io.balsa.data.InvariantException for messages to local storage threads, which never
   *     leave a member
   */
  public static ByteBuffer encode(Frame frame) {
    return write(frame).toBuffer();
  }

  /**
   * The same as consecutive pieces, which share the data of large entries instead of copying it.
   */
  public static List<ByteBuffer> encodeShared(Frame frame) {
    return write(frame).toBuffers();
  }

  private static ProtoWriter write(Frame frame) {
    return switch (frame) {
      case Frame.Batch batch -> encodeBatch(batch);
      case Frame.Part part -> encodePart(part);
      case Frame.Hello hello -> encodeHello(hello);
      case Frame.Refusal refusal ->
          new ProtoWriter(128)
              .bool(4, refusal.disqualifies())
              .fixed64(3, refusal.replacedBy())
              .fixed64(2, refusal.removedFrom())
              .text(1, refusal.reason())
              .message(2, 0);
      case Frame.Install install -> {
        ProtoWriter out = new ProtoWriter(128);
        new MessageWriter(out).write(4, install.message());
        yield out;
      }
      case Frame.Progress progress ->
          new ProtoWriter(128)
              .bool(2, progress.durable())
              .number(1, progress.nextOffset())
              .message(6, 0);
      case Frame.Unknown unknown -> new ProtoWriter(128).message(unknown.kind(), 0);
    };
  }

  private static ProtoWriter encodeHello(Frame.Hello hello) {
    ProtoWriter out = new ProtoWriter(128);
    out.number(11, hello.release().clusterVersionMax());
    out.text(10, hello.release().name());
    out.text(9, hello.listenAddress());
    write(hello.directoryHistory(), out);
    for (int i = hello.peerUrls().size() - 1; i >= 0; i--) {
      out.text(6, hello.peerUrls().get(i));
    }
    out.fixed64(5, hello.to());
    out.text(4, hello.name());
    out.fixed64(3, hello.from());
    out.fixed64(2, hello.clusterId());
    out.number(1, hello.version());
    out.message(1, 0);
    return out;
  }

  /**
   * Decodes one frame, which must fill {@code input}. The result does not refer to {@code input}.
   * The caller must limit the length. A batch comes without its messages of unknown kinds.
   *
   * @throws MalformedException if the bytes are not a frame that a correct member sends
   */
  public static Frame decode(ByteBuffer input) throws MalformedException {
    CodedInputStream in = CodedInputStream.newInstance(input);
    try {
      // Without this limit the end of the input would count as the end of a nested
      // message.
      in.pushLimit(input.remaining());
      return decode(in);
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("peer frame: " + e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException("reads memory only", e);
    }
  }

  private static ProtoWriter encodeBatch(Frame.Batch batch) {
    List<Message> messages = batch.messages();
    long size = MESSAGE_OVERHEAD_BYTES;
    for (int i = 0; i < messages.size(); i++) {
      size += sizeBytes(messages.get(i)) - sharedBytes(messages.get(i));
    }
    ProtoWriter out = ProtoWriter.sharing(Math.toIntExact(size));
    for (int i = batch.traces().size() - 1; i >= 0; i--) {
      out.bytes(2, encode(batch.traces().get(i)));
    }
    MessageWriter writer = new MessageWriter(out);
    for (int i = messages.size() - 1; i >= 0; i--) {
      writer.write(1, messages.get(i));
    }
    return out.message(3, 0);
  }

  private static Bytes encode(Frame.Trace trace) {
    return Bytes.wrap(
        ProposalTrace.newBuilder()
            .setOrigin(trace.origin())
            .setNumber(trace.number())
            .putAllHeaders(trace.headers())
            .build()
            .toByteArray());
  }

  private static ProtoWriter encodePart(Frame.Part part) {
    ProtoWriter out = new ProtoWriter(part.data().length() + MESSAGE_OVERHEAD_BYTES);
    out.bool(4, part.end());
    out.fixed32(3, crc32c(part.data()));
    out.bytes(2, part.data());
    out.number(1, part.offset());
    return out.message(5, 0);
  }

  private static Frame decode(CodedInputStream in) throws IOException, MalformedException {
    Frame frame = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        in.skipField(tag);
        continue;
      }
      if (WireFormat.getTagFieldNumber(tag) == 4) {
        Message message = new MessageReader(in).read();
        if (!(message instanceof Message.InstallSnapshot install)) {
          throw new MalformedException(
              "peer frame: an install snapshot was expected, found "
                  + (message == null ? "an unknown kind" : message.getClass().getSimpleName()));
        }
        frame = new Frame.Install(install);
        continue;
      }
      int limit = in.pushLimit(in.readRawVarint32());
      frame =
          switch (WireFormat.getTagFieldNumber(tag)) {
            case 1 -> hello(MessageReader.parse(Hello.parser(), in));
            case 2 -> {
              Refusal refusal = MessageReader.parse(Refusal.parser(), in);
              yield new Frame.Refusal(
                  text("reason", refusal.getReason()),
                  refusal.getRemovedFrom(),
                  refusal.getReplacedBy(),
                  refusal.getDisqualifies());
            }
            case 3 -> readBatch(in);
            case 5 -> readPart(in);
            case 6 -> {
              SnapshotProgress progress = MessageReader.parse(SnapshotProgress.parser(), in);
              yield new Frame.Progress(progress.getNextOffset(), progress.getDurable());
            }
            default -> {
              in.skipRawBytes(in.getBytesUntilLimit());
              // Beside a known kind it is just a new field.
              yield frame != null ? frame : new Frame.Unknown(WireFormat.getTagFieldNumber(tag));
            }
          };
      in.popLimit(limit);
    }
    if (frame == null) {
      throw new MalformedException("peer frame: no kind");
    }
    return frame;
  }

  private static Frame.Hello hello(Hello hello) throws MalformedException {
    int version = hello.getVersion();
    long from = hello.getFrom();
    String name = text("name", hello.getName());
    if (version != VERSION) { // Refused by its receiver; other fields may have another meaning.
      return new Frame.Hello(
          version,
          hello.getClusterId(),
          from,
          name,
          hello.getTo(),
          List.of(),
          Frame.Release.UNNAMED,
          DirectoryHistory.UNKNOWN,
          "");
    }
    if (from == Message.NOBODY || from == Message.APPEND_THREAD || from == Message.APPLY_THREAD) {
      throw new MalformedException("hello: not the id of a member: " + Long.toHexString(from));
    }
    List<String> urls = hello.getPeerUrlsList();
    if (urls.size() > Frame.Hello.URLS_MAX) {
      throw new MalformedException(
          "hello: too many peer URLs: " + urls.size() + " > " + Frame.Hello.URLS_MAX);
    }
    for (String url : urls) {
      if (text("peer URL", url).isEmpty()) {
        throw new MalformedException("hello: a peer URL is empty");
      }
    }
    return new Frame.Hello(
        version,
        hello.getClusterId(),
        from,
        name,
        hello.getTo(),
        urls,
        release(hello),
        directoryHistory(hello.getProvenance()),
        text("listen address", hello.getListenAddress()));
  }

  private static Frame.Release release(Hello hello) throws MalformedException {
    if (hello.getClusterVersionMax() == 0) {
      return Frame.Release.UNNAMED;
    }
    return new Frame.Release(text("release", hello.getRelease()), hello.getClusterVersionMax());
  }

  private static void write(DirectoryHistory directoryHistory, ProtoWriter out) {
    if (directoryHistory.equals(DirectoryHistory.UNKNOWN)) {
      return;
    }
    int before = out.size();
    out.bool(6, directoryHistory.hasHistory());
    out.fixed64s(5, List.copyOf(directoryHistory.founders().values()));
    out.fixed64s(4, List.copyOf(directoryHistory.founders().keySet()));
    out.fixed64s(3, directoryHistory.runs());
    out.number(2, directoryHistory.starts());
    out.fixed64(1, directoryHistory.directory());
    out.message(8, before);
  }

  private static DirectoryHistory directoryHistory(Origin origin) throws MalformedException {
    int count = origin.getFoundersCount();
    if (count != origin.getFounderDirectoriesCount()
        || count > DirectoryHistory.FOUNDERS_MAX
        || origin.getRunsCount() > DirectoryHistory.RUNS_MAX
        || origin.getStarts() < origin.getRunsCount()) {
      throw new MalformedException(
          Text.format(
              "hello: provenance has %d founders with %d directories, and %d runs in %d starts",
              count,
              origin.getFounderDirectoriesCount(),
              origin.getRunsCount(),
              origin.getStarts()));
    }
    SortedMap<Long, Long> founders = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      founders.put(origin.getFounders(i), origin.getFounderDirectories(i));
    }
    return new DirectoryHistory(
        origin.getDirectory(),
        origin.getStarts(),
        origin.getRunsList(),
        founders,
        origin.getHasHistory());
  }

  private static Frame.Batch readBatch(CodedInputStream in) throws IOException, MalformedException {
    List<Message> messages = new ArrayList<>();
    List<Frame.Trace> traces = List.of();
    MessageReader reader = new MessageReader(in);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        Message message = reader.read();
        if (message != null) {
          messages.add(message);
        }
      } else if (tag == (2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)
          && traces.size() < Frame.Batch.TRACES_MAX) {
        Frame.Trace trace = readTrace(in);
        if (!trace.headers().isEmpty()) { // Otherwise it belongs to nothing.
          traces = traces.isEmpty() ? new ArrayList<>() : traces;
          traces.add(trace);
        }
      } else {
        in.skipField(tag);
      }
    }
    return new Frame.Batch(messages, traces);
  }

  private static Frame.Trace readTrace(CodedInputStream in) throws IOException {
    int limit = in.pushLimit(in.readRawVarint32());
    ProposalTrace trace = MessageReader.parse(ProposalTrace.parser(), in);
    in.popLimit(limit);
    return new Frame.Trace(trace.getOrigin(), trace.getNumber(), trace.getHeadersMap());
  }

  private static Frame.Part readPart(CodedInputStream in) throws IOException, MalformedException {
    long offset = 0;
    Bytes data = Bytes.EMPTY;
    int checksum = 0;
    boolean end = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_VARINT -> offset = in.readUInt64();
        case 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED -> data = Bytes.wrap(in.readByteArray());
        case 3 << 3 | WireFormat.WIRETYPE_FIXED32 -> checksum = in.readFixed32();
        case 4 << 3 | WireFormat.WIRETYPE_VARINT -> end = in.readBool();
        default -> in.skipField(tag);
      }
    }
    if (checksum != crc32c(data)) {
      throw new MalformedException(
          "snapshot part: checksum mismatch at offset "
              + offset
              + ": expected "
              + Integer.toHexString(checksum)
              + ", found "
              + Integer.toHexString(crc32c(data)));
    }
    return new Frame.Part(offset, data, end);
  }

  /** A text that will be logged: short, and all on one line. */
  private static String text(String name, String text) throws MalformedException {
    if (text.length() > TEXT_CHARS_MAX || text.chars().anyMatch(Character::isISOControl)) {
      throw new MalformedException(
          name + ": must be one line of at most " + TEXT_CHARS_MAX + " characters");
    }
    return text;
  }

  private static int crc32c(Bytes data) {
    CRC32C checksum = new CRC32C();
    checksum.update(data.unsafeBuffer());
    return (int) checksum.getValue();
  }
}
