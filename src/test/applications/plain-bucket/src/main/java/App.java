import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import java.util.concurrent.TimeUnit;

/** Backs up enough data for a multipart upload to the given bucket, and restores it. */
@SuppressWarnings("DefaultPackage")
public final class App {
  private App() {}

  public static void main(String[] arguments) throws InterruptedException {
    try (BalsaMember member = start("backup-dir", arguments[0])) {
      for (int i = 0; i < 6; i++) {
        member.put("large/" + i, "x".repeat(1 << 20));
      }
    }
    try (BalsaMember member = start("restore-from", arguments[0])) {
      System.out.println("restored " + member.list("large/").size() + " keys");
    }
  }

  private static BalsaMember start(String setting, String bucket) throws InterruptedException {
    BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().managed().set(setting, bucket));
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!member.status().notReadyReasons().isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        member.close();
        throw new IllegalStateException("the member has not become ready");
      }
      Thread.sleep(100);
    }
    return member;
  }
}
