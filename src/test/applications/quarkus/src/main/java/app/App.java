package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.config.ConfigProvider;

@QuarkusMain
public class App implements QuarkusApplication {
  @Inject BalsaMember balsa;

  public static void main(String[] args) {
    // The default exit handler calls System.exit, which would hide a thread that is left running.
    Quarkus.run(
        App.class,
        (status, failure) -> {
          if (status == 0) {
            Checks.passed();
          }
        },
        args);
  }

  @Override
  public int run(String... args) throws Exception {
    String url =
        "http://127.0.0.1:" + ConfigProvider.getConfig().getValue("quarkus.http.port", int.class);
    Checks.member(balsa);
    Checks.expect(Checks.get(url + "/async"), "^revision \\d+$");
    Checks.expect(Checks.get(url + "/worker"), "^served$");
    Checks.expect(Checks.get(url + "/blocking"), "would stall the event loop");
    return 0;
  }

  static class Beans {
    @Produces
    @ApplicationScoped
    @Startup
    BalsaMember start() {
      return BalsaMember.start(settings());
    }

    void stop(@Disposes BalsaMember balsa) {
      balsa.close();
    }

    private static MemberSettings settings() {
      return Checks.settings();
    }
  }

  @Path("/")
  public static class Endpoints {
    @Inject BalsaMember balsa;

    @GET
    @Path("async")
    public CompletionStage<String> async() {
      return balsa.putAsync("visited", "yes").thenApply(revision -> "revision " + revision);
    }

    @GET
    @Path("worker")
    public String worker() {
      return Checks.blockingCall(balsa);
    }

    @GET
    @Path("blocking")
    @NonBlocking
    public String blocking() {
      return Checks.blockingCall(balsa);
    }
  }
}
