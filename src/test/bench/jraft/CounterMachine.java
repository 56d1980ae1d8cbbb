import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** The counter of the example Tally on SOFAJRaft: each entry is a number to add. */
final class CounterMachine extends StateMachineAdapter {
  final AtomicLong sum = new AtomicLong();

  @Override
  public void onApply(Iterator entries) {
    for (; entries.hasNext(); entries.next()) {
      sum.addAndGet(entries.getData().getLong(entries.getData().position()));
      if (entries.done() != null) {
        entries.done().run(Status.OK()); // It reads the sum on this thread, before the next entry.
      }
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    try {
      Files.writeString(Path.of(writer.getPath(), "sum"), sum.toString(), CREATE, SYNC);
      done.run(writer.addFile("sum") ? Status.OK() : new Status(RaftError.EIO, "not added"));
    } catch (IOException e) {
      done.run(new Status(RaftError.EIO, "%s", e));
    }
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      sum.set(Long.parseLong(Files.readString(Path.of(reader.getPath(), "sum"))));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
