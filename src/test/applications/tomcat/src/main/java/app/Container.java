package app;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Context;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;

/** Deploys the WAR that its argument names again and again. Balsa is only in the WAR. */
public final class Container {
  private static final int REDEPLOYMENTS = 10;

  private Container() {}

  public static void main(String[] args) throws Exception {
    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(Files.createDirectories(Path.of("tomcat/webapps")).getParent().toString());
    tomcat.setAddDefaultWebXmlToWebapp(false);
    tomcat.getConnector().setPort(0);
    tomcat.getConnector().setProperty("address", "127.0.0.1");
    tomcat.getHost().setAutoDeploy(false);
    // Tomcat would take its own background thread for one that the application has left.
    tomcat.getEngine().setBackgroundProcessorDelay(-1);
    tomcat.start();
    try {
      System.out.println("class loaders that are left: " + leaked(tomcat, args[0]));
    } finally {
      tomcat.stop();
      tomcat.destroy();
    }
  }

  private static int leaked(Tomcat tomcat, String war) throws IOException {
    List<Reference<ClassLoader>> old = new ArrayList<>();
    for (int visit = 1; visit <= REDEPLOYMENTS + 1; visit++) {
      old.add(deploy(tomcat, war, visit));
    }
    old.remove(REDEPLOYMENTS); // A cache of the JDK keeps the latest loader.
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!old.isEmpty() && System.nanoTime() - deadline < 0) {
      System.gc();
      old.removeIf(loader -> loader.refersTo(null));
    }
    return old.size();
  }

  private static Reference<ClassLoader> deploy(Tomcat tomcat, String war, int visit)
      throws IOException {
    Context shop = tomcat.addWebapp("/shop", war);
    // Tomcat must not hide a leak by replacing its threads.
    ((StandardContext) shop).setRenewThreadsWhenStoppingContext(false);
    Reference<ClassLoader> loader = new WeakReference<>(shop.getLoader().getClassLoader());
    String url = "http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/shop/";
    try (InputStream page = URI.create(url).toURL().openStream()) {
      String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
      if (!text.equals("visit " + visit)) {
        throw new AssertionError("expected visit " + visit + ", found " + text);
      }
    }
    tomcat.getHost().removeChild(shop);
    return loader;
  }
}
