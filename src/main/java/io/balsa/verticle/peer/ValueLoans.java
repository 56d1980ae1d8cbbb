package io.balsa.verticle.peer;

import com.google.protobuf.ByteString;
import io.balsa.bus.Addresses;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.mvcc.PlaceSearch;
import io.balsa.mvcc.Values;
import io.balsa.wire.proto.ValueCopy;
import io.balsa.wire.proto.ValueName;
import io.balsa.wire.proto.ValuesRequest;
import io.balsa.wire.proto.ValuesResponse;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** The call Values, by which a member gets copies of values that are corrupt on its disk. */
final class ValueLoans {
  private static final int OPEN_MAX = 8;
  private static final int NAMES_MAX = 4_096;
  private static final long ANSWER_MILLIS = 5_000;

  private final Vertx vertx;
  private final PeerOptions options;
  private final Addresses addresses;
  // By the id of the timer that ends it, which is its ticket too.
  private final Map<Long, GrpcServerResponse<ValuesRequest, ValuesResponse>> open = new HashMap<>();

  ValueLoans(Vertx vertx, PeerOptions options, Addresses addresses) {
    this.vertx = vertx;
    this.options = options;
    this.addresses = addresses;
  }

  static ValuesRequest request(PeerOptions asker, List<PlaceSearch.Put> puts) {
    ValuesRequest.Builder request =
        ValuesRequest.newBuilder().setClusterId(asker.clusterId()).setMemberId(asker.memberId());
    for (PlaceSearch.Put put : puts) {
      request.addNames(
          ValueName.newBuilder()
              .setKey(ByteString.copyFrom(put.key().unsafeBuffer()))
              .setRevision(put.revision())
              .setLength(put.length()));
    }
    return request.build();
  }

  static List<Bytes> read(ValuesResponse response) throws MalformedException {
    List<Bytes> values = new ArrayList<>();
    for (ValueCopy copy : response.getCopiesList()) {
      Bytes value = Bytes.wrap(copy.getData().toByteArray());
      if (checksum(value) != copy.getCrc32C()) {
        throw new MalformedException("copy of a value: checksum mismatch");
      }
      values.add(value);
    }
    return values;
  }

  /** Passes the question of another member to the replica. */
  void asked(ValuesRequest asked, GrpcServerResponse<ValuesRequest, ValuesResponse> response) {
    List<PlaceSearch.Put> puts = new ArrayList<>();
    long bytes = 0;
    for (ValueName name : asked.getNamesList()) {
      bytes += Integer.toUnsignedLong(name.getLength());
      Bytes key = Bytes.wrap(name.getKey().toByteArray());
      puts.add(new PlaceSearch.Put(key, name.getRevision(), Values.NOWHERE, name.getLength()));
    }
    if (puts.size() > NAMES_MAX || bytes > options.messageBytesMax()) {
      PeerPort.end(response, GrpcStatus.INVALID_ARGUMENT, "the values exceed one message");
    } else if (open.size() >= OPEN_MAX) {
      PeerPort.end(response, GrpcStatus.UNAVAILABLE, "too many calls for values");
    } else {
      long ticket =
          vertx.setTimer(
              ANSWER_MILLIS,
              id ->
                  PeerPort.end(open.remove(id), GrpcStatus.UNAVAILABLE, "values not read in time"));
      open.put(ticket, response);
      Addresses.send(vertx, addresses.replica(), new ReplicaInput.Lend(ticket, puts));
    }
  }

  /** Answers with the values that the keeper has read. */
  void lent(PeerInput.Lent lent) {
    if (!vertx.cancelTimer(lent.ticket())) {
      return;
    }
    ValuesResponse.Builder answer = ValuesResponse.newBuilder();
    for (Bytes value : lent.values()) {
      answer.addCopies(
          ValueCopy.newBuilder()
              .setData(ByteString.copyFrom(value.unsafeBuffer()))
              .setCrc32C(checksum(value)));
    }
    PeerPort.end(open.remove(lent.ticket()), answer.build());
  }

  private static int checksum(Bytes value) {
    CRC32C crc = new CRC32C();
    crc.update(value.unsafeBuffer());
    return (int) crc.getValue();
  }
}
