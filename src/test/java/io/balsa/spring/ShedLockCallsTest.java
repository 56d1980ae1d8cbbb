package io.balsa.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import org.junit.jupiter.api.Test;

/** The etcd calls on which ShedLock's provider relies, made by jetcd. It is not the provider. */
class ShedLockCallsTest {
  private static final ByteSequence JOB = ByteSequence.from("shedlock:default:job", UTF_8);
  private static final ByteSequence HOLDER = ByteSequence.from("holder", UTF_8);

  @TempMember(small = true)
  private TestMember member;

  @Test
  void lockLastsAsLongAsItsLatestLease() {
    try (Client etcd = Client.builder().endpoints(member.url()).build()) {
      long atMost = grant(etcd);
      long rival = grant(etcd);
      assertThat(claim(etcd, atMost)).isTrue();
      assertThat(claim(etcd, rival)).isFalse();

      long atLeast = grant(etcd);
      etcd.getKVClient().put(JOB, HOLDER, leased(atLeast)).join();
      etcd.getLeaseClient().revoke(atMost).join();
      assertThat(claim(etcd, rival)).isFalse();

      etcd.getLeaseClient().revoke(atLeast).join();
      assertThat(claim(etcd, rival)).isTrue();
    }
  }

  private static long grant(Client etcd) {
    return etcd.getLeaseClient().grant(600).join().getID();
  }

  private static boolean claim(Client etcd, long lease) {
    return etcd.getKVClient()
        .txn()
        .If(new Cmp(JOB, Cmp.Op.EQUAL, CmpTarget.version(0)))
        .Then(Op.put(JOB, HOLDER, leased(lease)))
        .Else(Op.get(JOB, GetOption.DEFAULT))
        .commit()
        .join()
        .isSucceeded();
  }

  private static PutOption leased(long lease) {
    return PutOption.builder().withLeaseId(lease).build();
  }
}
