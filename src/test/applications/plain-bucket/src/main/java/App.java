import app.Checks;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;

/** Backs up enough data for a multipart upload to the given bucket, and restores it. */
@SuppressWarnings("DefaultPackage")
public final class App {
  private App() {}

  public static void main(String[] arguments) throws Exception {
    try (BalsaMember member = start("backup-dir", arguments[0])) {
      awaitReady(member);
      for (int i = 0; i < 6; i++) {
        member.put("large/" + i, "x".repeat(1 << 20));
      }
    }
    try (BalsaMember member = start("restore-from", arguments[0])) {
      awaitReady(member);
      System.out.println("restored " + member.list("large/").size() + " keys");
    }
  }

  private static BalsaMember start(String setting, String bucket) {
    return BalsaMember.startTemporary(new MemberSettings().managed().set(setting, bucket));
  }

  private static void awaitReady(BalsaMember member) throws Exception {
    Checks.await(() -> String.join("; ", member.status().notReadyReasons()), "^$");
  }
}
