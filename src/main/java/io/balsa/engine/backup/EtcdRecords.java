package io.balsa.engine.backup;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.mvcc.StoredChange;
import io.balsa.mvcc.auth.AuthState;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.lease.Lease;
import java.util.ArrayList;
import java.util.List;

/** The values in etcd's database: protobuf messages. */
final class EtcdRecords {
  private static final Permission.Type[] PERMISSIONS = Permission.Type.values();

  private EtcdRecords() {}

  /** Writes a {@code mvccpb.KeyValue}; of a deletion it has the key alone. */
  static Bytes keyValue(StoredChange change, Bytes value) {
    ProtoWriter message = new ProtoWriter((int) keyValueBytes(change));
    if (!change.isDeletion()) {
      message.number(6, change.lease()).bytes(5, value).number(4, change.version());
      message.number(3, change.modRevision()).number(2, change.createRevision());
    }
    return Bytes.wrap(message.bytes(1, change.key()).toArray());
  }

  /** How long that message is. */
  static long keyValueBytes(StoredChange change) {
    long keyBytes = ProtoWriter.bytesBytes(change.key().length());
    if (change.isDeletion()) {
      return keyBytes;
    }
    return keyBytes
        + ProtoWriter.numberBytes(change.createRevision())
        + ProtoWriter.numberBytes(change.modRevision())
        + ProtoWriter.numberBytes(change.version())
        + ProtoWriter.bytesBytes(change.length())
        + ProtoWriter.numberBytes(change.lease());
  }

  /** Writes a {@code leasepb.Lease}. */
  static Bytes lease(Lease lease) {
    boolean isRecorded = lease.remainingSeconds() < lease.ttlSeconds();
    ProtoWriter message = new ProtoWriter(32);
    message.number(3, isRecorded ? lease.remainingSeconds() : 0);
    return Bytes.wrap(message.number(2, lease.ttlSeconds()).number(1, lease.id()).toArray());
  }

  /** Writes an {@code authpb.User}. */
  static Bytes user(String name, AuthState.User user) {
    ProtoWriter message = new ProtoWriter(128);
    message.bool(1, user.noPassword()).message(4, 0);
    for (int i = user.roles().size() - 1; i >= 0; i--) {
      message.text(3, user.roles().get(i));
    }
    return Bytes.wrap(message.text(2, user.hash()).text(1, name).toArray());
  }

  /** Writes an {@code authpb.Role}. */
  static Bytes role(String name, List<Permission> permissions) {
    ProtoWriter message = new ProtoWriter(128);
    for (int i = permissions.size() - 1; i >= 0; i--) {
      Permission permission = permissions.get(i);
      int before = message.size();
      message.bytes(3, permission.keys().end()).bytes(2, permission.keys().key());
      message.number(1, permission.type().ordinal()).message(2, before);
    }
    return Bytes.wrap(message.text(1, name).toArray());
  }

  /** Reads the change under this key. One with an empty key only stands for its revision. */
  static KeyValue change(Bytes revisionKey, Bytes message) throws MalformedException {
    long revision = EtcdSchema.revision(revisionKey);
    KeyValue item = keyValue(message);
    boolean isPut = !item.key().isEmpty() && !EtcdSchema.isDeletion(revisionKey);
    if (isPut && item.modRevision() != revision) {
      throw new MalformedException(
          Text.format(
              "an item modified at %d stands at revision %d", item.modRevision(), revision));
    }
    return item;
  }

  /** Reads a {@code mvccpb.KeyValue}. */
  static KeyValue keyValue(Bytes message) throws MalformedException {
    ProtoReader<Bytes> reader = ProtoReader.of(message);
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long lease = 0;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> key = reader.bytes();
        case 2 -> createRevision = reader.number();
        case 3 -> modRevision = reader.number();
        case 4 -> version = reader.number();
        case 5 -> value = reader.bytes();
        case 6 -> lease = reader.number();
        default -> {}
      }
    }
    return new KeyValue(key, value, createRevision, modRevision, version, lease);
  }

  /** Reads a {@code leasepb.Lease}; the remaining time is 0 where none is recorded. */
  static Lease lease(Bytes message) throws MalformedException {
    ProtoReader<Bytes> reader = ProtoReader.of(message);
    long id = 0;
    long ttlSeconds = 0;
    long remainingSeconds = 0;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> id = reader.number();
        case 2 -> ttlSeconds = reader.number();
        case 3 -> remainingSeconds = reader.number();
        default -> {}
      }
    }
    return new Lease(id, ttlSeconds, 0, remainingSeconds);
  }

  /** Reads an {@code authpb.User}. */
  static AuthState.User user(Bytes message) throws MalformedException {
    ProtoReader<Bytes> reader = ProtoReader.of(message);
    String password = "";
    boolean noPassword = false;
    List<String> roles = new ArrayList<>();
    while (reader.next()) {
      switch (reader.field()) {
        case 2 -> password = text(reader.bytes());
        case 3 -> roles.add(text(reader.bytes()));
        case 4 -> {
          ProtoReader<Bytes> options = reader.message();
          while (options.next()) {
            noPassword |= options.field() == 1 && options.number() != 0;
          }
        }
        default -> {}
      }
    }
    return new AuthState.User(password, noPassword, roles, 0);
  }

  /** Reads the permissions of an {@code authpb.Role}. */
  static List<Permission> permissions(Bytes message) throws MalformedException {
    ProtoReader<Bytes> reader = ProtoReader.of(message);
    List<Permission> permissions = new ArrayList<>();
    while (reader.next()) {
      if (reader.field() == 2) {
        permissions.add(permission(reader.bytes()));
      }
    }
    return List.copyOf(permissions);
  }

  private static Permission permission(Bytes message) throws MalformedException {
    ProtoReader<Bytes> reader = ProtoReader.of(message);
    long type = 0;
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> type = reader.number();
        case 2 -> key = reader.bytes();
        case 3 -> end = reader.bytes();
        default -> {}
      }
    }
    if (type < 0 || type >= PERMISSIONS.length) {
      throw new MalformedException("unknown type of permission: " + type);
    }
    return new Permission(PERMISSIONS[(int) type], new KeyRange(key, end));
  }

  static String text(Bytes bytes) throws MalformedException {
    return bytes
        .asUtf8()
        .orElseThrow(() -> new MalformedException(Text.format("%s is not a text", bytes)));
  }
}
