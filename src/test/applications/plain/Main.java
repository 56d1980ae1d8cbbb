import app.Checks;
import io.balsa.jdk.BalsaMember;

/** Runs from source, so that the Maven project stays the manual's first example. */
public class Main {
  public static void main(String[] args) throws Exception {
    try (var balsa = BalsaMember.start(Checks.settings())) {
      Checks.member(balsa);
    }
    Checks.passed();
  }
}
