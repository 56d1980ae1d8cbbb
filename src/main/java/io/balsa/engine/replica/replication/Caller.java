package io.balsa.engine.replica.replication;

/**
 * Who waits for an answer: a call of a client.
 *
 * @param number unique for the address of the client
 */
public record Caller(Client client, long number) {
  /** For what clients take no turns. */
  public Caller(String address, long number) {
    this(new Client(address, 0), number);
  }

  public String address() {
    return client.address();
  }
}
