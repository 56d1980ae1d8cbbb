package io.balsa.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.HashKVRequest;
import io.balsa.api.etcd.proto.etcdserverpb.HashKVResponse;
import io.balsa.api.etcd.proto.etcdserverpb.HashRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MaintenanceGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.StatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.StatusResponse;
import io.balsa.kit.TempMember;
import org.junit.jupiter.api.Test;

/** A member that has no key yet: clients of etcd never get a 0 for what a real one has. */
class EmptyStoreTest {
  @TempMember private static EtcdEndpoint etcd;

  @Test
  void hasASizeByWhichEtcdctlCanDivide() throws Exception {
    StatusResponse status =
        etcd.call(MaintenanceGrpcClient.Status, StatusRequest.getDefaultInstance()).ok();

    assertThat(status.getDbSize()).isPositive();
    assertThat(status.getDbSizeInUse()).isBetween(1L, status.getDbSize());
    assertThat(status.getDbSizeQuota()).isEqualTo(2L << 30);
  }

  @Test
  void hasHashes() throws Exception {
    assertThat(
            etcd.call(MaintenanceGrpcClient.Hash, HashRequest.getDefaultInstance()).ok().getHash())
        .isNotZero();
    HashKVResponse keys =
        etcd.call(MaintenanceGrpcClient.HashKV, HashKVRequest.getDefaultInstance()).ok();
    assertThat(keys.getHash()).isNotZero();
    assertThat(keys.getHashRevision()).isEqualTo(1);
  }
}
