package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.DiskUse;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RaftViewTest {
  private static RaftView view(int n) {
    boolean is = n > 0;
    return new RaftView(
        n,
        n,
        is,
        new EntryId(n, n),
        n,
        n,
        is,
        is,
        List.of(new Reply.Progress(1, "probe", n, n, true, false)),
        Map.of(1L, n),
        new MemberConditions(new PeerSignal.Assessment(Map.of(), "node" + n), Map.of()),
        new DiskUse(n, n, n),
        n,
        n,
        is,
        is,
        List.of("trouble " + n),
        Optional.of("behind " + n),
        n);
  }

  /** The replica would never learn of a component that the comparison forgets. */
  @Test
  void everyComponentButTheDiskUseMakesADifference() throws ReflectiveOperationException {
    RecordComponent[] components = RaftView.class.getRecordComponents();
    for (int changed = 0; changed < components.length; changed++) {
      Object[] values = new Object[components.length];
      for (int i = 0; i < components.length; i++) {
        values[i] = components[i].getAccessor().invoke(view(i == changed ? 1 : 0));
      }
      RaftView other = (RaftView) RaftView.class.getConstructors()[0].newInstance(values);

      String name = components[changed].getName();
      assertThat(view(0).equalsExceptDiskUse(other)).as(name).isEqualTo(name.equals("diskUse"));
    }
  }
}
