package io.balsa.api.etcd.service;

import io.balsa.api.EtcdVersion;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmMember;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmResponse;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmType;
import io.balsa.api.etcd.proto.etcdserverpb.DefragmentRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DefragmentResponse;
import io.balsa.api.etcd.proto.etcdserverpb.DowngradeInfo;
import io.balsa.api.etcd.proto.etcdserverpb.DowngradeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.HashKVRequest;
import io.balsa.api.etcd.proto.etcdserverpb.HashKVResponse;
import io.balsa.api.etcd.proto.etcdserverpb.HashRequest;
import io.balsa.api.etcd.proto.etcdserverpb.HashResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MoveLeaderRequest;
import io.balsa.api.etcd.proto.etcdserverpb.StatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.StatusResponse;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.MemberStatus;
import io.balsa.engine.request.Request;
import io.balsa.protocol.GrpcCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The service {@code etcdserverpb.Maintenance}. All methods but MoveLeader are about the member
 * that gets the call.
 *
 * <p>An alarm is not a state of its own: NOSPACE is active while the index is full or the quota has
 * no room for a write as large as the largest so far, and CORRUPT while a member's state differs.
 * Disarming one succeeds and changes nothing. There is nothing to defragment either, and no older
 * version that could take over the data.
 */
public final class MaintenanceService {
  private static final String NAME = "/etcdserverpb.Maintenance/";
  private static final String VERSION = "[0-9]+\\.[0-9]+(\\.[0-9]+([-+].*)?)?";
  // An empty file system has blocks too: etcdctl 3.6 divides by the size, others wait for one.
  private static final long STORE_BYTES_MIN = 4 << 10;

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "Status", UnaryMethod.of(StatusRequest.parser(), this::status));
    methods.put(NAME + "Alarm", UnaryMethod.of(AlarmRequest.parser(), this::alarm));
    methods.put(NAME + "Defragment", UnaryMethod.of(DefragmentRequest.parser(), this::defragment));
    methods.put(NAME + "Hash", UnaryMethod.of(HashRequest.parser(), this::hash));
    methods.put(NAME + "HashKV", UnaryMethod.of(HashKVRequest.parser(), this::hashKv));
    methods.put(Snapshots.METHOD, Snapshots::serve);
    methods.put(NAME + "MoveLeader", UnaryMethod.of(MoveLeaderRequest.parser(), this::moveLeader));
    methods.put(NAME + "Downgrade", UnaryMethod.of(DowngradeRequest.parser(), this::downgrade));
  }

  private static void ask(UnaryCall call, Consumer<MemberStatus> then) {
    call.ask(new Request.Status(), Reply.Status.class, reply -> then.accept(reply.status()));
  }

  private void status(UnaryCall call, StatusRequest request) {
    ask(
        call,
        status -> {
          StatusResponse.Builder response =
              StatusResponse.newBuilder()
                  .setHeader(call.responseHeader())
                  .setVersion(EtcdVersion.SERVER)
                  .setStorageVersion(EtcdVersion.STORAGE)
                  .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                  .setDbSize(Math.max(STORE_BYTES_MIN, status.store().bytes()))
                  .setDbSizeInUse(Math.max(STORE_BYTES_MIN, status.store().inUseBytes()))
                  .setDbSizeQuota(status.store().quotaBytes())
                  .setRaftIndex(status.commitIndex())
                  .setRaftTerm(status.term())
                  .setRaftAppliedIndex(status.appliedIndex())
                  .setIsLearner(status.self().learner());
          if (status.leader() == null) {
            response.addErrors("etcdserver: no leader");
          } else {
            response.setLeader(status.leader().id());
          }
          // The form in which the Go classes of the protocol print a message.
          alarms(status)
              .forEach(
                  alarm ->
                      response.addErrors(
                          Text.format(
                              "memberID:%s alarm:%s ",
                              Long.toUnsignedString(alarm.getMemberID()), alarm.getAlarm())));
          call.reply(response.build());
        });
  }

  private static List<AlarmMember> alarms(MemberStatus status) {
    List<AlarmMember> alarms = new ArrayList<>();
    if (status.lacksSpace()) {
      alarms.add(alarmOf(status.self().id(), AlarmType.NOSPACE));
    }
    status
        .agreement()
        .diverged()
        .forEach(each -> alarms.add(alarmOf(each.member(), AlarmType.CORRUPT)));
    if (status.agreement().undecided()) {
      alarms.add(alarmOf(0, AlarmType.CORRUPT)); // As etcd, where it cannot tell which member.
    }
    return alarms;
  }

  private static AlarmMember alarmOf(long member, AlarmType kind) {
    return AlarmMember.newBuilder().setMemberID(member).setAlarm(kind).build();
  }

  private void alarm(UnaryCall call, AlarmRequest request) {
    switch (request.getAction()) {
      case GET -> alarms(call, request.getAlarm(), AlarmType.NONE);
      case DEACTIVATE -> call.askRoot(() -> alarms(call, request.getAlarm(), null));
      default ->
          throw new StatusException(
              GrpcCode.UNIMPLEMENTED,
              "alarms follow the state of the store: they cannot be activated");
    }
  }

  /** Lists the alarms of a kind. {@code every} is the kind that stands for all. */
  private static void alarms(UnaryCall call, AlarmType kind, AlarmType every) {
    ask(
        call,
        status ->
            call.reply(
                AlarmResponse.newBuilder()
                    .setHeader(call.responseHeader())
                    .addAllAlarms(
                        alarms(status).stream()
                            .filter(alarm -> kind == every || kind == alarm.getAlarm())
                            .toList())
                    .build()));
  }

  private void defragment(UnaryCall call, DefragmentRequest request) {
    call.askRoot(() -> call.reply(DefragmentResponse.getDefaultInstance()));
  }

  private void hash(UnaryCall call, HashRequest request) {
    call.askRootEvenWithoutLeader(
        () ->
            ask(
                call,
                status ->
                    call.reply(
                        HashResponse.newBuilder()
                            .setHeader(call.responseHeader())
                            .setHash(known(Long.hashCode(status.stateHash())))
                            .build())));
  }

  private void hashKv(UnaryCall call, HashKVRequest request) {
    call.askRootEvenWithoutLeader(() -> hashKv(call, request.getRevision()));
  }

  private static void hashKv(UnaryCall call, long revision) {
    call.ask(
        new Request.Hash(revision),
        Reply.Hash.class,
        reply ->
            call.reply(
                HashKVResponse.newBuilder()
                    .setHeader(call.responseHeader())
                    .setHash(known(reply.hash()))
                    .setHashRevision(reply.revision())
                    // etcd says -1 if there was no compaction.
                    .setCompactRevision(reply.compactRevision() == 0 ? -1 : reply.compactRevision())
                    .build()));
  }

  /** The hash of an empty store is 0, which clients take for no hash. */
  private static int known(int hash) {
    return hash == 0 ? 1 : hash;
  }

  private void moveLeader(UnaryCall call, MoveLeaderRequest request) {
    call.askRoot(() -> moveLeader(call, request.getTargetID()));
  }

  private static void moveLeader(UnaryCall call, long target) {
    call.ask(
        new Request.MemberList(),
        Reply.Members.class,
        reply -> {
          if (reply.leader() != call.header().memberId()) {
            throw Errors.error(GrpcCode.FAILED_PRECONDITION, "not leader");
          }
          if (reply.members().stream()
              .noneMatch(member -> member.id() == target && !member.learner())) {
            throw Errors.error(GrpcCode.FAILED_PRECONDITION, "bad leader transferee");
          }
          call.ask(
              new Request.TransferLeader(Long.toHexString(target)),
              Reply.Members.class,
              moved -> call.replyHeader(call.header().revision()));
        });
  }

  private void downgrade(UnaryCall call, DowngradeRequest request) {
    call.askRoot(
        () -> {
          throw switch (request.getAction()) {
            case VALIDATE, ENABLE ->
                Errors.invalid(
                    request.getVersion().matches(VERSION)
                        ? "invalid downgrade target version"
                        : "wrong downgrade target version format");
            case CANCEL -> Errors.error(GrpcCode.FAILED_PRECONDITION, "no inflight downgrade job");
            case UNRECOGNIZED -> Errors.error(GrpcCode.UNKNOWN, "unknown method");
          };
        });
  }
}
