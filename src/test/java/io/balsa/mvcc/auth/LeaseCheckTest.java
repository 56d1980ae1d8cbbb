package io.balsa.mvcc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.kit.Seed;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Members of all releases apply the same log, so the check of a lease must never change. */
class LeaseCheckTest {
  private static final long LEASE = 7;
  // They give keys that are neighbours, and the lowest and highest keys.
  private static final byte[] LETTERS = {0, 'a', 'b', (byte) 0xff};
  private static final List<String> USERS = List.of("ann", "ann", "ann", "root", "stranger");
  private static final List<Permission.Type> TYPES = List.of(Permission.Type.values());

  private final Random random = Seed.random(LeaseCheckTest.class);

  @Test
  void decidesAsACheckOfEachKeyDoes() {
    Set<Refusal> outcomes = new HashSet<>();
    for (int round = 0; round < 2_000; round++) {
      Access access = new Access(auth(), store());
      for (Credentials.Kind kind : Credentials.Kind.values()) {
        long revision = random.nextInt(4) == 0 ? 0 : access.auth().revision();
        Credentials by = new Credentials(kind, USERS.get(random.nextInt(USERS.size())), revision);
        Refusal expected = checkEachKey(access, by, Permission.Type.WRITE);

        assertThat(access.check(by, new Command.LeaseRevoke(LEASE))).isEqualTo(expected);
        assertThat(access.checkLook(by, LEASE))
            .isEqualTo(checkEachKey(access, by, Permission.Type.READ));
        outcomes.add(expected);
      }
    }
    assertThat(outcomes)
        .containsExactlyInAnyOrder(
            null,
            Refusal.PERMISSION_DENIED,
            Refusal.NO_CREDENTIALS,
            Refusal.TOKEN_STALE,
            Refusal.TOKEN_INVALID);
  }

  private static Refusal checkEachKey(Access access, Credentials by, Permission.Type wanted) {
    return access.store().leaseKeys(LEASE).stream()
        .map(key -> access.auth().check(by, KeyRange.of(key), wanted))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private Auth auth() {
    Auth auth = new Auth();
    apply(auth, new AuthCommand.UserAdd("root", "h", false));
    apply(auth, new AuthCommand.UserGrantRole("root", "root"));
    apply(auth, new AuthCommand.UserAdd("ann", "h", false));
    for (String role : List.of("one", "two")) {
      apply(auth, new AuthCommand.RoleAdd(role));
      apply(auth, new AuthCommand.UserGrantRole("ann", role));
      for (int i = random.nextInt(6); i > 0; i--) {
        Permission.Type type = TYPES.get(random.nextInt(TYPES.size()));
        apply(auth, new AuthCommand.RoleGrant(role, new Permission(type, range())));
      }
    }
    apply(auth, random.nextInt(10) == 0 ? new AuthCommand.Disable() : new AuthCommand.Enable());
    return auth;
  }

  private static void apply(Auth auth, AuthCommand command) {
    auth.apply(command, Credentials.TRUSTED, 1);
  }

  private Store store() {
    Store store = new Store();
    if (random.nextInt(10) > 0) {
      store.apply(new Command.LeaseGrant(LEASE, 60));
    }
    for (int i = random.nextInt(6); i > 0; i--) {
      store.apply(new Command.Write(Op.Put.of(key(), Bytes.EMPTY, LEASE)));
    }
    return store;
  }

  private KeyRange range() {
    return switch (random.nextInt(4)) {
      case 0 -> KeyRange.of(key());
      case 1 -> KeyRange.prefix(key());
      default -> new KeyRange(key(), key());
    };
  }

  private Bytes key() {
    byte[] key = new byte[1 + random.nextInt(2)];
    for (int i = 0; i < key.length; i++) {
      key[i] = LETTERS[random.nextInt(LETTERS.length)];
    }
    return Bytes.wrap(key);
  }
}
