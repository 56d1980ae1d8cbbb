import io.balsa.jdk.BalsaMember;
public class App {
  public static void main(String[] args) {
    try (var balsa = BalsaMember.start()) {
      var lock = balsa.lock("job");
      lock.lock();
      try { System.out.println("locked with token " + lock.fencingToken()); } finally { lock.unlock(); }
    }
  }
}
