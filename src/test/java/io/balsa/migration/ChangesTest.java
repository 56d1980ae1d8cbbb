package io.balsa.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.proto.mvccpb.Event;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangesTest {
  private static final ByteString MEBIBYTE = ByteString.copyFrom(new byte[1 << 20]);

  private final Changes changes = new Changes(4);

  private void add(boolean isFragment, long... revisions) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setFragment(isFragment);
    for (long revision : revisions) {
      response.addEvents(
          Event.newBuilder()
              .setKv(KeyValue.newBuilder().setModRevision(revision).setValue(MEBIBYTE)));
    }
    changes.add(response.build());
  }

  private List<List<Long>> poll() throws Exception {
    return changes.poll(0).stream()
        .map(each -> each.getEventsList().stream().map(it -> it.getKv().getModRevision()).toList())
        .toList();
  }

  @Test
  void handsOverOnlyWholeRevisionsThatAreNew() throws Exception {
    add(true, 4, 5, 6);
    add(true, 6);
    assertThat(poll()).containsExactly(List.of(5L));

    add(false, 6, 7);

    assertThat(poll()).containsExactly(List.of(6L, 6L, 6L, 7L));
  }

  @Test
  void aResponseWithOnlyOldEventsDoesNotPassForProgress() throws Exception {
    add(false, 4);

    assertThat(poll()).isEmpty();
  }

  @Test
  void endsAtARevisionThatDoesNotFit() throws Exception {
    for (int i = 0; i < 63; i++) {
      add(true, 5);
    }
    add(true, 6);
    assertThat(poll()).singleElement().matches(revisions -> revisions.size() == 63);
    assertThat(changes.isOver()).isFalse();

    for (int i = 0; i < 64; i++) {
      add(true, 6);
    }

    assertThat(poll()).isEmpty();
    assertThat(changes.isOverrun()).isTrue();
    assertThat(changes.isAtHugeRevision()).isTrue();
  }
}
