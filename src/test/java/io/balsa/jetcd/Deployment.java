package io.balsa.jetcd;

import static io.balsa.jetcd.Answers.answer;
import static io.balsa.jetcd.Answers.bytes;

import io.etcd.jetcd.Client;
import java.net.URI;
import java.util.List;

/**
 * A cluster of three, in processes of their own.
 *
 * @param members the three; they run
 * @param fourth knows the three; neither started nor announced to them
 */
public record Deployment(List<Node> members, Node fourth) {
  /** One member, of Balsa or of etcd. */
  public interface Node {
    /** As it tells the others. */
    String name();

    /** Where it serves clients. */
    URI clientUrl();

    /** Where it serves the other members. */
    URI peerUrl();

    /** Starts it with the data it had; returns before it is ready. */
    void start();

    /** Kill -9; returns when it is gone. */
    void kill();
  }

  List<URI> endpoints() {
    return members.stream().map(Node::clientUrl).toList();
  }

  /**
   * Waits until every member has applied all that was acknowledged. jetcd sends each call to
   * another member. As in etcd, a watch, a serializable read, a hash, an alarm and the member list
   * come from that member's own state, which may be behind.
   */
  void awaitApplied() {
    for (URI endpoint : endpoints()) {
      try (Client alone = Client.builder().endpoints(endpoint).build()) {
        answer(alone.getKVClient().get(bytes("any"))); // Linearizable.
      }
    }
  }
}
