package io.balsa.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.wire.proto.InstallSnapshot;
import io.balsa.wire.proto.ProposeRefused;
import io.balsa.wire.proto.ReadIndexRequest;
import io.balsa.wire.proto.ReadIndexResponse;
import io.balsa.wire.proto.TimeoutNow;
import io.balsa.wire.proto.TransferLeader;
import io.balsa.wire.proto.VoteRequest;
import io.balsa.wire.proto.VoteResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads raft messages: the frequent ones by hand, the rare ones with the generated classes. Refuses
 * what no correct member sends: negative terms and indices, gaps between entries, no kind. Skips
 * the kinds of later releases.
 */
final class MessageReader {
  private static final EntryType[] ENTRY_TYPES = EntryType.values();
  private static final Body UNKNOWN = (from, to, term) -> null;

  private final CodedInputStream in;

  MessageReader(CodedInputStream in) {
    this.in = in;
  }

  /** The fields of one kind. The fields of every message may stand before or after them. */
  private interface Body {
    Message message(long from, long to, long term) throws MalformedException;
  }

  /** Reads one nested {@code RaftMessage} whose tag is read already; null for an unknown kind. */
  Message read() throws IOException, MalformedException {
    int outer = open();
    long from = 0;
    long to = 0;
    long term = 0;
    Body body = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_FIXED64 -> from = in.readFixed64();
        case 2 << 3 | WireFormat.WIRETYPE_FIXED64 -> to = in.readFixed64();
        case 3 << 3 | WireFormat.WIRETYPE_VARINT -> term = position("term");
        default -> {
          if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            in.skipField(tag);
          } else {
            int limit = open();
            Body read = readBody(WireFormat.getTagFieldNumber(tag));
            if (body == null || read != UNKNOWN) { // Beside a known kind it is just a new field.
              body = read;
            }
            in.popLimit(limit);
          }
        }
      }
    }
    in.popLimit(outer);
    if (body == null) {
      throw new MalformedException("peer message: no kind");
    }
    if (from == Message.NOBODY || to == Message.NOBODY) {
      throw new MalformedException(
          "peer message: sender and receiver must be named: from "
              + Long.toHexString(from)
              + " to "
              + Long.toHexString(to));
    }
    return body.message(from, to, term);
  }

  private Body readBody(int kind) throws IOException, MalformedException {
    return switch (kind) {
      case 4 -> readPropose();
      case 5 -> readAppendRequest();
      case 6 -> readAppendResponse();
      case 7 -> voteRequest(parse(VoteRequest.parser(), in));
      case 8 -> {
        VoteResponse vote = parse(VoteResponse.parser(), in);
        yield (from, to, term) ->
            new Message.VoteResponse(from, to, term, vote.getPreVote(), vote.getRejected());
      }
      case 9 -> installSnapshot(parse(InstallSnapshot.parser(), in));
      case 10 -> readHeartbeat();
      case 11 -> readHeartbeatResponse();
      case 12 -> {
        parse(TimeoutNow.parser(), in);
        yield Message.TimeoutNow::new;
      }
      case 13 -> {
        parse(TransferLeader.parser(), in);
        yield Message.TransferLeader::new;
      }
      case 14 -> {
        long context = parse(ReadIndexRequest.parser(), in).getContext();
        yield (from, to, term) -> new Message.ReadIndexRequest(from, to, term, context);
      }
      case 15 -> {
        ReadIndexResponse read = parse(ReadIndexResponse.parser(), in);
        long index = position("index", read.getIndex());
        yield (from, to, term) ->
            new Message.ReadIndexResponse(from, to, term, index, read.getContext());
      }
      case 16 -> {
        ProposeRefused refused = parse(ProposeRefused.parser(), in);
        yield (from, to, term) ->
            new Message.ProposeRefused(
                from, to, term, refused.getProposalsList(), refused.getCode(), refused.getDetail());
      }
      case 17 -> SignalCodec.read(in).map(MessageReader::signal).orElse(UNKNOWN);
      default -> {
        in.skipRawBytes(in.getBytesUntilLimit());
        yield UNKNOWN;
      }
    };
  }

  private static Body signal(Message.Signal.Content content) {
    return (from, to, term) -> new Message.Signal(from, to, term, content);
  }

  private Body readPropose() throws IOException, MalformedException {
    List<Entry> entries = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        entries.add(readEntry());
      } else {
        in.skipField(tag);
      }
    }
    return (from, to, term) -> new Message.Propose(from, to, term, entries);
  }

  private Body readAppendRequest() throws IOException, MalformedException {
    long previousTerm = 0;
    long previousIndex = 0;
    long commit = 0;
    List<Entry> entries = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_VARINT -> previousTerm = position("previous term");
        case 2 << 3 | WireFormat.WIRETYPE_VARINT -> previousIndex = position("previous index");
        case 3 << 3 | WireFormat.WIRETYPE_VARINT -> commit = position("commit");
        case 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED -> entries.add(readEntry());
        default -> in.skipField(tag);
      }
    }
    for (int i = 0; i < entries.size(); i++) {
      long expected = previousIndex + 1 + i;
      if (entries.get(i).index() != expected) {
        throw new MalformedException(
            "append request: entries must follow each other: expected index "
                + expected
                + ", found "
                + entries.get(i).index());
      }
    }
    EntryId previous = new EntryId(previousTerm, previousIndex);
    long committed = commit;
    return (from, to, term) ->
        new Message.AppendRequest(from, to, term, previous, entries, committed);
  }

  private Body readAppendResponse() throws IOException, MalformedException {
    long index = 0;
    boolean rejected = false;
    long hintTerm = 0;
    long hintIndex = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_VARINT -> index = position("index");
        case 2 << 3 | WireFormat.WIRETYPE_VARINT -> rejected = in.readBool();
        case 3 << 3 | WireFormat.WIRETYPE_VARINT -> hintTerm = position("hint term");
        case 4 << 3 | WireFormat.WIRETYPE_VARINT -> hintIndex = position("hint index");
        default -> in.skipField(tag);
      }
    }
    long at = index;
    boolean no = rejected;
    EntryId hint = new EntryId(hintTerm, hintIndex);
    return (from, to, term) -> new Message.AppendResponse(from, to, term, at, no, hint);
  }

  private static Body voteRequest(VoteRequest vote) throws MalformedException {
    EntryId last =
        new EntryId(
            position("last term", vote.getLastTerm()), position("last index", vote.getLastIndex()));
    return (from, to, term) ->
        new Message.VoteRequest(from, to, term, last, vote.getPreVote(), vote.getTransfer());
  }

  private static Body installSnapshot(InstallSnapshot install) throws MalformedException {
    EntryId last =
        new EntryId(
            position("last term", install.getLastTerm()),
            position("last index", install.getLastIndex()));
    if (last.index() == 0) {
      throw new MalformedException("install snapshot: index must be positive: 0");
    }
    var state = install.getConfState();
    ConfState members =
        new ConfState(
            state.getVotersList(),
            state.getVotersOutgoingList(),
            state.getLearnersList(),
            state.getLearnersNextList(),
            state.getAutoLeave());
    return (from, to, term) ->
        new Message.InstallSnapshot(from, to, term, new Snapshot(last, members));
  }

  private Body readHeartbeat() throws IOException, MalformedException {
    long commit = 0;
    long readPosition = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_VARINT -> commit = position("commit");
        case 2 << 3 | WireFormat.WIRETYPE_VARINT -> readPosition = position("read position");
        default -> in.skipField(tag);
      }
    }
    long committed = commit;
    long read = readPosition;
    return (from, to, term) -> new Message.Heartbeat(from, to, term, committed, read);
  }

  private Body readHeartbeatResponse() throws IOException, MalformedException {
    long readPosition = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (1 << 3 | WireFormat.WIRETYPE_VARINT)) {
        readPosition = position("read position");
      } else {
        in.skipField(tag);
      }
    }
    long read = readPosition;
    return (from, to, term) -> new Message.HeartbeatResponse(from, to, term, read);
  }

  private Entry readEntry() throws IOException, MalformedException {
    int limit = open();
    long term = 0;
    long index = 0;
    long type = 0;
    Bytes data = Bytes.EMPTY;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | WireFormat.WIRETYPE_VARINT -> term = position("entry term");
        case 2 << 3 | WireFormat.WIRETYPE_VARINT -> index = position("entry index");
        case 3 << 3 | WireFormat.WIRETYPE_VARINT -> type = in.readUInt64();
        case 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED -> data = Bytes.wrap(in.readByteArray());
        default -> in.skipField(tag);
      }
    }
    in.popLimit(limit);
    if (type < 0 || type >= ENTRY_TYPES.length) {
      throw new MalformedException("entry: unknown type: " + Long.toUnsignedString(type));
    }
    return new Entry(term, index, ENTRY_TYPES[(int) type], data);
  }

  private long position(String name) throws IOException, MalformedException {
    return position(name, in.readUInt64());
  }

  /** A term or an index: never negative. */
  private static long position(String name, long value) throws MalformedException {
    if (value < 0) {
      throw new MalformedException(name + " too large: " + Long.toUnsignedString(value));
    }
    return value;
  }

  private int open() throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  /**
   * Reads a generated message without its unknown fields, which would take 100 times their bytes.
   */
  static <T extends com.google.protobuf.Message> T parse(Parser<T> parser, CodedInputStream in)
      throws IOException {
    return DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
  }
}
