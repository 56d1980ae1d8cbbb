package app;

import io.balsa.jdk.BalsaMember;

public class App {
  public static void main(String[] args) throws Exception {
    Checks.expect(BalsaMember.class.getModule(), "^module io\\.balsa$");
    try (var balsa = BalsaMember.start(Checks.settings())) {
      Checks.member(balsa);
    }
    Checks.passed();
  }
}
