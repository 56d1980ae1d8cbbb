package io.balsa.backup;

import io.balsa.backup.BucketFaults.Kind;
import io.balsa.backup.BucketFaults.Size;
import io.balsa.kit.MemoryBucket.Fault;
import io.balsa.kit.MemoryBucket.Operation;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets each S3 request of a backup or a restore fail in turn. Balsa must never report a backup that
 * cannot be restored, and never delete the last good backup. A single request that hangs or gets an
 * incomplete response must not even cost the backup, and neither must a request that arrives twice.
 */
class BucketFaultsTest {
  @TempVertx private static Vertx vertx;
  private static BucketFaults faults;

  @BeforeAll
  static void start(@TempDir Path root) throws IOException {
    faults = new BucketFaults(vertx, root);
  }

  @AfterAll
  static void stop() {
    faults.close();
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({
    "SCHEDULED, SMALL, EMPTY_200, true",
    "SCHEDULED, SMALL, HALF_STORED, false",
    "SHUTDOWN, MULTIPART, EMPTY_200, true",
    "SHUTDOWN, SMALL, LOST_RESPONSE, false",
    "RESTORE, SMALL, EMPTY_200, true"
  })
  void someFaultsAtEachRequest(Kind kind, Size size, Fault fault, boolean lasts)
      throws IOException {
    faults.injectInTurn(kind, size, fault, lasts);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource
  void everyFaultAtEachRequest(Kind kind, Size size, Fault fault, boolean lasts)
      throws IOException {
    faults.injectInTurn(kind, size, fault, lasts);
  }

  static List<Arguments> everyFaultAtEachRequest() {
    List<Arguments> cases = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (Size size : Size.values()) {
        for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.NONE))) {
          cases.add(Arguments.of(kind, size, fault, false));
        }
        for (Fault fault : List.of(Fault.REFUSAL, Fault.EMPTY_200, Fault.HALF_RESPONSE)) {
          cases.add(Arguments.of(kind, size, fault, true));
        }
      }
    }
    return cases;
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"SMALL, PUT, true", "MULTIPART, COPY_PART, true", "MULTIPART, COPY_PART, false"})
  void someLateCopiesAtEachMoment(Size size, Operation operation, boolean mayListParts)
      throws IOException {
    faults.repeatInTurn(Kind.SHUTDOWN, size, operation, Fault.NONE, mayListParts);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource
  void everyLateCopyAtEachMoment(
      Kind kind, Size size, Operation operation, Fault fault, boolean mayListParts)
      throws IOException {
    faults.repeatInTurn(kind, size, operation, fault, mayListParts);
  }

  static List<Arguments> everyLateCopyAtEachMoment() {
    Set<Operation> ofParts =
        EnumSet.of(
            Operation.CREATE_UPLOAD,
            Operation.UPLOAD_PART,
            Operation.COPY_PART,
            Operation.COMPLETE_UPLOAD);
    List<Arguments> cases = new ArrayList<>();
    // Only a backup that has met another fault lists parts, or aborts an upload.
    for (Operation operation :
        EnumSet.complementOf(EnumSet.of(Operation.LIST_PARTS, Operation.ABORT_UPLOAD))) {
      Size size = ofParts.contains(operation) ? Size.MULTIPART : Size.SMALL;
      cases.add(Arguments.of(Kind.SCHEDULED, size, operation, Fault.NONE, true));
      cases.add(Arguments.of(Kind.SHUTDOWN, size, operation, Fault.HANG, true));
    }
    cases.add(
        Arguments.of(Kind.SHUTDOWN, Size.MULTIPART, Operation.UPLOAD_PART, Fault.NONE, false));
    return cases;
  }
}
