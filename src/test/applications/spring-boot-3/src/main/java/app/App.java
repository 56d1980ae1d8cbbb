package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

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
      Checks.member(balsa);
      Checks.lock(balsa, context.getBean(LockRegistry.class).obtain("job"), "job");
      Checks.actuator(url);
      Checks.expect(Checks.get(url + "/async"), "^revision \\d+$");
      Checks.expect(Checks.get(url + "/worker"), "^served$");
      Checks.expect(Checks.get(url + "/blocking"), "would stall the event loop");
    }
    Checks.passed();
  }

  @GetMapping("/async")
  Mono<String> async() {
    return Mono.fromCompletionStage(store.putAsync("visited", "yes"))
        .map(revision -> "revision " + revision);
  }

  @GetMapping("/worker")
  Mono<String> worker() {
    return Mono.fromCallable(() -> Checks.blockingCall(store))
        .subscribeOn(Schedulers.boundedElastic());
  }

  @GetMapping("/blocking")
  String blocking() {
    return Checks.blockingCall(store);
  }
}
