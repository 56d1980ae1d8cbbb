package io.balsa.client.core;

import io.balsa.threads.OwnThreads;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Host and id of this process, for people: {@code web-1 pid 4711}. Found once, on a thread of its
 * own, because Java asks the name service for the local host.
 */
final class ProcessName {
  private static final Path LINUX_HOST_NAME = Path.of("/proc/sys/kernel/hostname");
  private static final long WAIT_MILLIS_MAX = 1_000;
  private static final String PID = "pid " + ProcessHandle.current().pid();
  private static final Promise<String> NAME = Promise.promise();

  static {
    OwnThreads.daemon("balsa-host-name", () -> NAME.complete(find())).start();
  }

  private ProcessName() {}

  /** Completes on the scheduler; without the host if that is not known in time. */
  static Future<String> get(Scheduler scheduler) {
    return NAME.future().isComplete() ? NAME.future() : awaited(scheduler);
  }

  private static Future<String> awaited(Scheduler scheduler) {
    Promise<String> name = Promise.promise();
    scheduler.after(WAIT_MILLIS_MAX, () -> name.tryComplete(PID));
    NAME.future().onSuccess(found -> scheduler.later(() -> name.tryComplete(found)));
    return name.future();
  }

  private static String find() {
    try {
      String host =
          Files.isReadable(LINUX_HOST_NAME)
              ? Files.readString(LINUX_HOST_NAME).strip()
              : InetAddress.getLocalHost().getHostName();
      return host + " " + PID;
    } catch (IOException e) { // The name does not resolve.
      return PID;
    }
  }
}
