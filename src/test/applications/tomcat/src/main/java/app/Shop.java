package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Starts, uses and closes a member on the container's threads, which outlive it. */
@WebServlet(value = "/", loadOnStartup = 1)
public class Shop extends HttpServlet {
  private static final long serialVersionUID = 1;

  private transient BalsaMember balsa;

  @Override
  public void init() {
    balsa = BalsaMember.start(Checks.settings());
  }

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    try (Hold permit = balsa.semaphore("visits", 2).acquire();
        BalsaStore remote = BalsaStore.connect(System.getProperty("client.url"))) {
      Checks.member(balsa);
      Checks.expect(balsa.status() + " " + balsa.members().list(), "leader");
      Checks.expect(permit.isHeld(), "true");
      response.getWriter().print("visit " + remote.counter("visits").increment());
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  @Override
  public void destroy() {
    balsa.close();
  }
}
