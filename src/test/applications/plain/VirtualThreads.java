import app.Checks;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs from source, so that the Maven project stays the manual's first example. */
public class VirtualThreads {
  public static void main(String[] args) throws Exception {
    try (var balsa = BalsaMember.start(Checks.settings());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Checks.member(balsa);
      balsa.put("sum", "0");
      Callable<Long> task = () -> increment(balsa);
      var tickets = threads.invokeAll(Collections.nCopies(1000, task));
      for (Future<Long> ticket : tickets) {
        ticket.get();
      }
      Checks.expect(tickets.stream().map(Future::resultNow).distinct().count(), "^1000$");
      Checks.expect(balsa.counter("tickets").get(), "^1000$");
      Checks.expect(balsa.get("sum").orElseThrow().text(), "^1000$");
    }
    Checks.passed();
  }

  /** Takes a ticket from a counter, then adds 1 to a key that only the lock protects. */
  private static long increment(BalsaStore balsa) {
    long ticket = balsa.counter("tickets").increment();
    var lock = balsa.lock("sum");
    lock.lock();
    try {
      int sum = Integer.parseInt(balsa.get("sum").orElseThrow().text());
      balsa.put("sum", Integer.toString(sum + 1));
    } finally {
      lock.unlock();
    }
    return ticket;
  }
}
