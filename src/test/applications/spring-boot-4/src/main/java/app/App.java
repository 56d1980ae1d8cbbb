package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class App {
  private final BalsaStore store;

  App(BalsaStore store) {
    this.store = store;
  }

  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(App.class, args)) {
      String url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
      BalsaMember balsa = context.getBean(BalsaMember.class);
      LockRegistry<?> locks = context.getBean(LockRegistry.class);
      Checks.member(balsa);
      Checks.lock(balsa, locks.obtain("job"), "job");
      Checks.actuator(url);
      Checks.expect(Checks.get(url + "/blocking"), "^served$");
    }
    Checks.passed();
  }

  @GetMapping("/blocking")
  String blocking() {
    return Checks.blockingCall(store);
  }
}
