package io.balsa.engine.replica.replication;

/**
 * Who waits for an answer: a call of a client.
 *
 * @param number unique for the address of the client
 */
public record Caller(Client client, long number) {
  public String address() {
    return client.address();
  }
}
