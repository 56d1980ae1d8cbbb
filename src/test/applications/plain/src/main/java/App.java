import io.balsa.jdk.BalsaMember;
public class App {
  public static void main(String[] args) {
    try (var balsa = BalsaMember.start()) {
      balsa.lock("job").run(hold -> System.out.println("locked with token " + hold.fencingToken()));
    }
  }
}
